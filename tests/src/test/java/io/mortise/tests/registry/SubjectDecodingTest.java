// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.registry;

import static io.mortise.tests.registry.RegistryBroker.ORDER;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** A topic's subject decodes its values for the connectors that need JSON, and for no others. */
@Tag("system")
class SubjectDecodingTest {
    private static final String SQL = "connector-sql";
    private static final String ITEM = "'sql': 'SELECT payload.item FROM input'";

    @Test
    void decodesOnlyWhatWouldBeRejected(@TempDir Path data) throws Exception {
        try (var here = RegistryBroker.start(data, "connector-copy")) {
            here.install(SQL);
            int id = here.registry().register("order", ORDER, "");
            for (String topic : List.of("orders", "plain")) {
                here.run(0, "topic create " + topic + " --partitions 1");
            }
            process(here, "fields", SQL, "orders", ITEM);
            here.run(0, "topic config orders --set value.schema.subject=order");
            here.publish("orders", id, 2, 'x');
            here.publish("plain", id, 2, 'x');

            process(
                    here,
                    "filter",
                    SQL,
                    "orders",
                    "'sql': 'SELECT * FROM input WHERE payload.item IS NOT NULL'");
            process(here, "star", SQL, "orders", "'sql': 'SELECT * FROM input'");
            process(here, "copy", "connector-copy", "orders", "'tasks.max': '1'");
            process(
                    here,
                    "bytes",
                    SQL,
                    "orders",
                    "'sql': 'SELECT payload_bytes() AS b FROM input'");
            process(here, "explicit", SQL, "orders", ITEM + ", 'value.format': 'json'");
            process(here, "unnamed", SQL, "plain", ITEM);

            assertThat(result(here, "fields")).isEqualTo("{\"item\":\"x\"}");
            assertThat(result(here, "filter")).isEqualTo("{\"item\":\"x\"}");
            assertThat(result(here, "bytes")).isEqualTo("{\"b\":[0,0,0,0," + id + ",2,120]}");
            assertThat(List.of(result(here, "star"), result(here, "copy")))
                    .containsOnly(result(here, "plain"));
            for (String name : List.of("explicit", "unnamed")) {
                Await.until(
                        name,
                        () ->
                                here.run(0, "connector list")
                                        .lines()
                                        .anyMatch(
                                                it ->
                                                        it.startsWith(name)
                                                                && it.contains("FAILED")));
                assertThat(here.values(name)).isEmpty();
            }
        }
    }

    /** Creates a processor that writes to the topic of its own name. */
    private static void process(
            RegistryBroker here, String name, String plugin, String input, String settings) {
        here.run(0, "topic create " + name + " --partitions 1");
        here.post(
                "/connectors",
                "{'name': '%s', 'plugin': '%s', 'topics': ['%s'], 'settings': {'output.topic': '%s', %s}}"
                        .formatted(name, plugin, input, name, settings));
    }

    private static String result(RegistryBroker here, String topic) {
        Await.until("a record in " + topic, () -> !here.values(topic).isEmpty());
        return String.join("\n", here.values(topic));
    }
}
