// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import static io.mortise.protocol.mqtt.codec.ProtocolVersion.V3_1;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.mqtt.codec.ConnAck;
import io.mortise.protocol.mqtt.codec.Connect;
import io.mortise.protocol.mqtt.codec.Properties;
import io.mortise.protocol.mqtt.codec.ReasonCode;

import org.junit.jupiter.api.Test;

import java.util.HexFormat;

/** The differences between MQTT 3.1 and 3.1.1. */
class Mqtt31Test {
    @Test
    void connAckHasNoSessionPresentFlag() {
        try (var client = new TestClient(V3_1)) {
            client.broker.present = true;
            client.send(new Connect(V3_1, false, 0, "d", Properties.EMPTY, null, null, null));
            assertThat(client.receiveBytes()).containsExactly(0x20, 2, 0, 0);
        }
    }

    @Test
    void emptyClientIdentifierIsRefused() {
        try (var client = new TestClient(V3_1)) {
            client.send(new Connect(V3_1, true, 0, "", Properties.EMPTY, null, null, null));
            assertThat(client.receiveBytes()).containsExactly(0x20, 2, 0, 2);
        }
    }

    @Test
    void announcedCredentialsMayBeMissingAndUnusedFlagsAreIgnored() {
        try (var client = new TestClient(V3_1)) {
            client.send(HexFormat.of().parseHex("100f00064d514973647003eb0000000164"));
            assertThat(client.receive(ConnAck.class).reason()).isEqualTo(ReasonCode.SUCCESS);
            assertThat(client.broker.credentials.getFirst().username()).isNull();
        }
    }

    @Test
    void repeatedReleaseMayHaveTheDuplicateFlag() {
        try (var client = TestClient.connected(V3_1)) {
            client.send(new byte[] {0x6A, 2, 0, 7});
            assertThat(client.receiveBytes()).containsExactly(0x70, 2, 0, 7);
        }
    }
}
