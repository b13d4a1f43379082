// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** A sink is one of its topic's readers, whether it runs or not. */
@Timeout(120)
class SinkAsReaderTest {
    @Test
    void aPausedSinkIsListedWithItsLagAndNamedAtTheDeletion(@TempDir Path data) throws Exception {
        try (var api = new LiveApi(data, "connector-copy")) {
            assertThat(
                            api.refused(
                                    404,
                                    "POST",
                                    "/connectors",
                                    "{'name': 'c', 'plugin': 'x', 'topics': ['t'], 'settings':"
                                            + " {}}"))
                    .contains("plugin", "x");
            assertThat(api.get("/connectors").path("connectors")).isEmpty();
            assertThat(api.refused(404, "GET", "/connectors/c", "")).contains("no connector 'c'");
            api.post("/topics", "{'name': 'orders', 'partitions': 1}");
            api.post("/topics", "{'name': 'copies'}");
            api.post(
                    "/connectors",
                    "{'name': 'export', 'plugin': 'connector-copy', 'topics': ['orders'],"
                            + " 'settings': {'output.topic': 'copies'}}");
            publish(api, 2);
            api.await(
                    "/topics/orders/consumers", it -> it.at("/consumers/0/backlog").asInt(-1) == 0);
            api.post("/connectors/export/pause", "");
            publish(api, 5);

            assertThat(api.command(0, "topic", "consumers", "orders"))
                    .containsPattern("connector +export +- +0 +5\n");
            assertThat(api.command(1, "topic", "delete", "orders"))
                    .contains("connector 'export' (5 pending)", "--force");
            assertThat(
                            api.call(200, "DELETE", "/topics/orders?force=true", "")
                                    .path("warning")
                                    .asText())
                    .contains("connector 'export' (5 pending)");
        }
    }

    private static void publish(LiveApi api, int count) {
        var client = api.mqtt("writer").buildBlocking();
        client.connect();
        for (int i = 0; i < count; i++) {
            client.publishWith()
                    .topic("orders/" + i)
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .payload("{}".getBytes(UTF_8))
                    .send();
        }
        client.disconnect();
    }
}
