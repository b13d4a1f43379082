// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.smoke;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mortise.kernel.broker.EmbeddedBroker;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** A broker whose topics are in memory unless they name another engine. */
@Timeout(120)
class MemoryByDefaultTest {
    private static final byte[] PAYLOAD = {21};

    @TempDir private Path data;

    @Test
    void retainedMessagesSurviveARestart() throws Exception {
        String[] plugins = {"storage-segment", "storage-memory", "protocol-mqtt"};
        try (var broker = start(plugins)) {
            publishRetained(broker);
        }
        try (var broker = start(plugins)) {
            assertThat(retained(broker)).isEqualTo(PAYLOAD);
        }
    }

    @Test
    void runsWithoutAPersistentEngine() throws Exception {
        try (var broker = start("storage-memory", "protocol-mqtt")) {
            publishRetained(broker);
            assertThat(retained(broker)).isEqualTo(PAYLOAD);
        }
        try (var broker = start("storage-memory", "protocol-mqtt")) {
            publishRetained(broker);
        }
    }

    private EmbeddedBroker start(String... plugins) throws Exception {
        return EmbeddedBroker.builder(data)
                .plugins(plugins)
                .config("topics: {defaults: {storage.engine: memory, durability: MEMORY}}")
                .start();
    }

    private static void publishRetained(EmbeddedBroker broker) {
        Mqtt5BlockingClient client = connect(broker);
        client.publishWith()
                .topic("hall/temperature")
                .payload(PAYLOAD)
                .qos(MqttQos.AT_LEAST_ONCE)
                .retain(true)
                .send();
        client.disconnect();
    }

    private static byte[] retained(EmbeddedBroker broker) throws InterruptedException {
        Mqtt5BlockingClient client = connect(broker);
        try (var received = client.publishes(MqttGlobalPublishFilter.ALL)) {
            client.subscribeWith().topicFilter("hall/#").send();
            return received.receive().getPayloadAsBytes();
        } finally {
            client.disconnect();
        }
    }

    private static Mqtt5BlockingClient connect(EmbeddedBroker broker) {
        assertThat(broker.administration().health().waitingFor()).isEmpty();
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("mqtt"))
                        .buildBlocking();
        client.connect();
        return client;
    }
}
