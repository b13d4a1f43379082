// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAckReasonCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** Bans and client events continue on the next active node. */
@Timeout(300)
@Tag("system")
@Tag("no-rerun")
class FleetFailoverTest {
    @Test
    void aBanAndTheEventsSurviveAFailover(@TempDir Path folder) throws Exception {
        try (var cluster = new EmbeddedCluster(folder, "clients: {events: true}\n").start()) {
            cluster.awaitInSync();
            cluster.mqtt("before").disconnect();
            cluster.command(cluster.passive(), "ban add client pump");

            cluster.failOver();
            cluster.awaitInSync();

            cluster.mqtt(cluster.passive(), "after").disconnect();
            var banned =
                    Mqtt5Client.builder()
                            .identifier("pump")
                            .serverHost("127.0.0.1")
                            .serverPort(cluster.mqttPort(cluster.passive()))
                            .buildBlocking();
            assertThatExceptionOfType(Mqtt5ConnAckException.class)
                    .isThrownBy(banned::connect)
                    .extracting(it -> it.getMqttMessage().getReasonCode())
                    .isEqualTo(Mqtt5ConnAckReasonCode.BANNED);
            assertThat(
                            cluster.command(
                                    cluster.passive(), "consume mortise-client-events -b -f -n 4"))
                    .contains("\"clientId\":\"before\"", "\"clientId\":\"after\"");
        }
    }
}
