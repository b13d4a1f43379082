// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.mqtt;

import static io.mortise.tests.mqtt.Clients.inbox;
import static io.mortise.tests.mqtt.Clients.publish;
import static io.mortise.tests.mqtt.Clients.subscribe;
import static io.mortise.tests.mqtt.Clients.v5;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;

import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.tests.mqtt.Clients.Inbox;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;

/** Subscriptions to {@code $exclusive/filter}. */
class ExclusiveSubscriptionsTest {
    private static final String LOCK = "$exclusive/jobs/+";

    @Test
    void aClaimLastsAcrossARestartUntilItIsUnsubscribed(@TempDir Path data) throws Exception {
        try (MqttBroker broker = MqttBroker.start(data)) {
            Mqtt5BlockingClient owner = v5(broker.mqttPort(), "owner");
            owner.connectWith().sessionExpiryInterval(600).send();
            subscribe(owner, LOCK, 1);
            subscribe(owner, LOCK, 1);
            assertThat(answer(broker, LOCK)).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
            assertThat(answer(broker, "jobs/+").isError()).isFalse();
            assertThat(answer(broker, "$exclusive/jobs/a").isError()).isFalse();
            assertThat(answer(broker, "$exclusive/").isError()).isTrue();
            assertThat(answer(broker, "$exclusive/$share/g/jobs"))
                    .isEqualTo(ReasonCode.TOPIC_FILTER_INVALID);
            owner.disconnect();
        }
        try (MqttBroker broker = MqttBroker.start(data)) {
            assertThat(answer(broker, LOCK)).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
            Mqtt5BlockingClient sender = Clients.connected(broker.mqttPort(), "sender");
            publish(sender, "jobs/a", 1, "waited");
            sender.disconnect();
            Mqtt5BlockingClient owner = v5(broker.mqttPort(), "owner");
            try (Inbox inbox = inbox(owner)) {
                owner.connectWith().cleanStart(false).sessionExpiryInterval(600).send();
                assertThat(inbox.texts(1)).containsExactly("waited");
            }
            owner.unsubscribeWith().topicFilter(LOCK).send();
            assertThat(answer(broker, LOCK).isError()).isFalse();
            owner.disconnect();
        }
    }

    private static ReasonCode answer(MqttBroker broker, String filter) throws IOException {
        try (CodecClient rival = CodecClient.connectV5(broker.mqttPort())) {
            rival.open("rival", true);
            return rival.subscribe(filter, 1).reasons().getFirst();
        }
    }
}
