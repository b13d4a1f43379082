// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import static io.mortise.tests.mqtt.Clients.connected;
import static io.mortise.tests.mqtt.Clients.inbox;
import static io.mortise.tests.mqtt.Clients.publish;
import static io.mortise.tests.mqtt.Clients.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;

import io.mortise.connector.testing.MosquittoServer;
import io.mortise.tests.mqtt.Clients.Inbox;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;

/** A real mosquitto that bridges to the broker. */
@Tag("system")
class BridgeTest {
    @ParameterizedTest
    @ValueSource(strings = {"mqttv31", "mqttv311", "mqttv50"})
    void messagesCrossOnceAndStayRetained(String version, @TempDir Path data) throws Exception {
        try (MqttBroker broker = MqttBroker.start(data)) {
            Mqtt5BlockingClient centre = connected(broker.mqttPort(), "centre");
            centre.publishWith()
                    .topic("site/ready")
                    .retain(true)
                    .qos(Clients.qos(1))
                    .payload("ready".getBytes(UTF_8))
                    .send();
            try (var mosquitto =
                    new MosquittoServer(
                            "connection up",
                            "address 127.0.0.1:" + broker.mqttPort(),
                            "bridge_protocol_version " + version,
                            "topic site/# both 1")) {
                Mqtt5BlockingClient edge = connected(mosquitto.port(), "edge");
                exchange(centre, edge);
                edge.disconnect();
            }
            centre.disconnect();
        }
    }

    private static void exchange(Mqtt5BlockingClient centre, Mqtt5BlockingClient edge) {
        try (Inbox atCentre = inbox(centre);
                Inbox atEdge = inbox(edge)) {
            subscribe(centre, "site/#", 1);
            subscribe(edge, "site/#", 1);
            assertThat(atEdge.texts(1)).containsExactly("ready");
            assertThat(atCentre.texts(1)).containsExactly("ready");

            // An echo of either message would arrive before the message that follows it.
            publish(edge, "site/up", 1, "up");
            assertThat(atCentre.texts(1)).containsExactly("up");
            centre.publishWith()
                    .topic("site/down")
                    .retain(true)
                    .qos(Clients.qos(1))
                    .payload("down".getBytes(UTF_8))
                    .send();
            assertThat(atEdge.texts(2)).containsExactly("up", "down");
            publish(edge, "site/up", 1, "last");
            assertThat(atCentre.texts(2)).containsExactly("down", "last");
            assertThat(atEdge.texts(1)).containsExactly("last");

            subscribe(edge, "site/down", 1);
            assertThat(atEdge.next().isRetain()).isTrue();
        }
    }
}
