// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import static io.mortise.tests.mqtt.Clients.connected;
import static io.mortise.tests.mqtt.Clients.inbox;
import static io.mortise.tests.mqtt.Clients.publish;
import static io.mortise.tests.mqtt.Clients.subscribe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;

import io.mortise.protocol.mqtt.codec.ProtocolVersion;
import io.mortise.spi.testing.Await;
import io.mortise.tests.mqtt.Clients.Inbox;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Messages at the broker's default limits. */
class LargeMessagesTest {
    @Test
    void topicsAndFiltersHaveUpTo1024Levels(@TempDir Path data) throws Exception {
        String topic = "deep" + "/x".repeat(1023);
        try (MqttBroker broker = MqttBroker.start(data)) {
            Mqtt5BlockingClient client = connected(broker.mqttPort(), "deep");
            try (Inbox inbox = inbox(client)) {
                subscribe(client, "deep" + "/+/x".repeat(511) + "/#", 1);
                publish(client, topic, 1, "arrived");
                assertThat(inbox.next().getTopic()).hasToString(topic);
            }
            assertThatThrownBy(() -> publish(client, topic + "/x", 1, "refused"))
                    .isInstanceOfSatisfying(
                            Mqtt5PubAckException.class,
                            e ->
                                    assertThat(e.getMqttMessage().getReasonString().orElseThrow())
                                            .hasToString(
                                                    "the address has 1025 levels, more than 1024"));
            assertThatThrownBy(() -> subscribe(client, topic + "/+", 1))
                    .isInstanceOf(Mqtt5SubAckException.class);
            client.disconnect();
        }
    }

    /** One size fits into the cache of retained messages, and the other does not. */
    @ParameterizedTest
    @ValueSource(ints = {5_000_000, 16_000_000})
    void payloadOfMegabytesIsRetainedAndKeptForASession(int bytes, @TempDir Path data)
            throws Exception {
        String topic = "zigbee2mqtt/bridge/devices";
        byte[] payload = new byte[bytes];
        new Random(bytes).nextBytes(payload);
        try (MqttBroker broker = MqttBroker.start(data)) {
            Mqtt5BlockingClient away = Clients.v5(broker.mqttPort(), "away");
            away.connectWith().sessionExpiryInterval(600).send();
            subscribe(away, topic, 2);
            away.disconnect();
            Mqtt5BlockingClient client = connected(broker.mqttPort(), "zigbee2mqtt");
            client.publishWith()
                    .topic(topic)
                    .qos(Clients.qos(2))
                    .retain(true)
                    .payload(payload)
                    .send();
            client.disconnect();
        }
        try (MqttBroker broker = MqttBroker.start(data)) {
            Mqtt5BlockingClient back = Clients.v5(broker.mqttPort(), "away");
            try (Inbox inbox = inbox(back)) {
                back.connectWith().cleanStart(false).send();
                assertThat(Arrays.mismatch(inbox.next().getPayloadAsBytes(), payload))
                        .isEqualTo(-1);
                subscribe(back, topic, 1);
                Mqtt5Publish retained = inbox.next();
                assertThat(retained.isRetain()).isTrue();
                assertThat(Arrays.mismatch(retained.getPayloadAsBytes(), payload)).isEqualTo(-1);
            }
            back.disconnect();
        }
    }

    @Test
    @Tag("deep")
    void steadyReadersStayWhileTheMemoryForLargePayloadsIsUsedUp(@TempDir Path data)
            throws Exception {
        byte[] payload = new byte[15 << 20];
        List<CodecClient> devices = new ArrayList<>();
        try (MqttBroker broker = MqttBroker.start(data)) {
            while (devices.size() <= Runtime.getRuntime().maxMemory() / 4 / payload.length) {
                CodecClient device =
                        CodecClient.connect(ProtocolVersion.V5, broker.mqttPort(), 8_192, 65_536);
                devices.add(device);
                device.open("", true);
                device.subscribe("ota", 1);
            }
            devices.getFirst().publish("ota", 1, 1, payload);
            Await.until("a delivery", () -> broker.metric("mortise_mqtt_deliveries_total") > 0);
            for (int i = 0; i < 130; i++) {
                for (CodecClient device : devices) {
                    device.readAvailable();
                }
                Thread.sleep(100); // The devices read 80 KB/s.
            }
            assertThat(broker.metric("mortise_mqtt_connections")).isEqualTo(devices.size());
        } finally {
            for (CodecClient device : devices) {
                device.close();
            }
        }
    }
}
