// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.registry;

import static io.mortise.tests.registry.RegistryBroker.ORDER;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.GZIPInputStream;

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

    @Test
    void aLookupDecodesTheKeysAndValuesOfItsTable(@TempDir Path data) throws Exception {
        try (var here = RegistryBroker.start(data)) {
            here.install(SQL);
            byte row = (byte) here.registry().register("order", ORDER, "");
            byte key = (byte) here.registry().register("table-key", "'int'", "");
            here.post(
                    "/topics",
                    "{'name': 'table', 'configs': {'cleanup.policy': 'compact',"
                            + " 'value.schema.subject': 'order'}}");
            here.post(
                    "/messages",
                    "{'topic': 'table', 'keyBase64': '%s', 'valueBase64': '%s'}"
                            .formatted(
                                    Base64.getEncoder()
                                            .encodeToString(new byte[] {0, 0, 0, 0, key, 14}),
                                    Base64.getEncoder()
                                            .encodeToString(new byte[] {0, 0, 0, 0, row, 2, 'x'})));
            here.run(0, "topic create ids --partitions 1");
            here.post("/messages", "{'topic': 'ids', 'value': '7'}");

            process(
                    here,
                    "joined",
                    SQL,
                    "ids",
                    "'sql': 'SELECT lookup(\\u0027table\\u0027, payload).item AS item FROM input'");

            assertThat(result(here, "joined")).isEqualTo("{\"item\":\"x\"}");
        }
    }

    @Test
    void aDatabaseSinkGetsTheFields(@TempDir Path data) throws Exception {
        List<String> points = new CopyOnWriteArrayList<>();
        var influx = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        influx.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        InputStream body = exchange.getRequestBody();
                        boolean zipped =
                                exchange.getRequestHeaders().containsKey("Content-Encoding");
                        points.add(
                                new String(
                                        (zipped ? new GZIPInputStream(body) : body).readAllBytes(),
                                        UTF_8));
                        exchange.sendResponseHeaders(204, -1);
                    }
                });
        influx.start();
        try (var here = RegistryBroker.start(data)) {
            here.install("connector-http");
            int id = here.registry().register("order", ORDER, "");
            here.post(
                    "/topics", "{'name': 'orders', 'configs': {'value.schema.subject': 'order'}}");
            here.publish("orders", id, 2, 'x');

            here.post(
                    "/connectors",
                    "{'name': 'points', 'plugin': 'connector-http', 'topics': ['orders'], 'settings': {'type': 'influx', 'api': 'v1', 'database': 'shop', 'url': 'http://127.0.0.1:%d'}}"
                            .formatted(influx.getAddress().getPort()));

            Await.until(
                    "the point",
                    () -> points.stream().anyMatch(it -> it.startsWith("orders item=\"x\"")));
        } finally {
            influx.stop(0);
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
