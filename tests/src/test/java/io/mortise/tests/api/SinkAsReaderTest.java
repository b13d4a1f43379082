// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.datatypes.MqttQos;

import io.mortise.spi.TenantId;
import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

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
            publish(api, 3);
            skipsOnlyWhatThePreviewShowed(api);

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

    private static void skipsOnlyWhatThePreviewShowed(LiveApi api) {
        String path = "/connectors/export/positions";
        String latest = "{'positions': {'orders-0': 'latest'}, ";
        JsonNode shown = api.call(200, "PATCH", path, latest + "'preview': true}");
        String reset =
                "{'bounds': "
                        + api.post(path + "/delete", "{'preview': true}").at("/loss/bounds")
                        + "}";
        String confirmation = latest + "'bounds': " + shown.at("/loss/bounds") + "}";
        publish(api, 5);

        JsonNode moved = api.call(200, "PATCH", path, confirmation);

        assertThat(shown.at("/loss/count").asInt()).isEqualTo(3);
        assertThat(moved.at("/loss/count").asInt()).isEqualTo(3);
        assertThat(moved.at("/positions/orders-0").asText()).isEqualTo("5");
        api.refused(409, "PATCH", path, confirmation);
        api.refused(409, "POST", path + "/delete", reset);
    }

    @Test
    void theDefaultRetentionWaitsForAPausedSink(@TempDir Path data) throws Exception {
        try (var api = new LiveApi("logs: {retentionCheckSeconds: 1}\n", data, "connector-copy");
                var producer =
                        new KafkaProducer<>(
                                Map.of(
                                        "bootstrap.servers",
                                        "127.0.0.1:" + api.broker().port("kafka")),
                                new StringSerializer(),
                                new StringSerializer())) {
            api.post("/topics", "{'name': 'orders', 'partitions': 1}");
            api.post("/topics", "{'name': 'unread', 'partitions': 1}");
            api.post(
                    "/connectors",
                    "{'name': 'export', 'plugin': 'connector-copy', 'topics': ['orders'],"
                            + " 'settings': {'output.topic': 'copies'}}");
            api.post("/connectors/export/pause", "");
            long expired = System.currentTimeMillis() - TimeUnit.DAYS.toMillis(8);
            for (String topic : List.of("orders", "unread")) {
                producer.send(new ProducerRecord<>(topic, 0, expired, "key", "old")).get();
            }

            Await.until("the retention", () -> startOffset(api, "unread") == 1);
            assertThat(startOffset(api, "orders")).isZero();

            api.post("/connectors/export/resume", "");
            api.await("/connectors/export", it -> it.at("/status/written").asInt() == 1);
            Await.until("the end of the hold", () -> startOffset(api, "orders") == 1);
        }
    }

    private static long startOffset(LiveApi api, String topic) {
        return api.broker()
                .broker()
                .topics()
                .find(TenantId.DEFAULT, topic)
                .partition(0)
                .logStartOffset();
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
