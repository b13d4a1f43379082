// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.mqtt.codec.Acknowledgement;
import io.mortise.protocol.mqtt.codec.Disconnect;
import io.mortise.protocol.mqtt.codec.Properties;
import io.mortise.protocol.mqtt.codec.ProtocolVersion;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.codec.SubAck;
import io.mortise.protocol.mqtt.codec.Subscribe;
import io.mortise.protocol.mqtt.codec.Subscription;
import io.mortise.protocol.mqtt.rules.TopicRules;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.plugin.PluginConfig;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Tests the replies to a client when a topic rule fails. */
class RuleFailuresTest {
    @Test
    void refusalsKeepTheOrderOfAcknowledgements() {
        try (TestClient client = connected(ProtocolVersion.V5, "all bad .* ${username}")) {
            FakeSession session = client.broker.session();
            session.held = true;
            client.send(
                    TestClient.publish("good", 1, 1, Properties.EMPTY),
                    TestClient.publish("bad", 0, 0, Properties.EMPTY),
                    TestClient.publish("bad", 1, 2, Properties.EMPTY),
                    TestClient.publish("bad", 2, 3, Properties.EMPTY));
            assertThat(client.receive()).isEmpty();
            session.proceed();
            assertThat(client.receive())
                    .map(it -> ((Acknowledgement) it).reason())
                    .containsExactly(
                            ReasonCode.SUCCESS,
                            ReasonCode.TOPIC_NAME_INVALID,
                            ReasonCode.TOPIC_NAME_INVALID);
            assertThat(session.published).hasSize(1);
            assertThat(session.released).containsExactly(3);
            assertThat(client.metrics.count("mortise_mqtt_rewrites_failed_total")).isEqualTo(3);
            assertThat(client.metrics.count("mortise_mqtt_publishes_refused_total")).isEqualTo(3);
        }
    }

    @Test
    void aClientOf311IsDisconnectedInsteadOfAcknowledged() {
        try (TestClient client = connected(ProtocolVersion.V3_1_1, "all bad .* ${username}")) {
            client.send(TestClient.publish("bad", 1, 1, Properties.EMPTY));
            assertThat(client.receive()).isEmpty();
            assertThat(client.broker.session().ends).hasSize(1);
        }
    }

    @Test
    void onlyTheFailedFiltersOfASubscribeAreRefused() {
        String rules = "all bad .* ${username}\nsubscribe job .* $queue/job";
        try (TestClient client = connected(ProtocolVersion.V5, rules)) {
            int noLocal = Subscription.options(0, true, false, 0);
            client.send(
                    new Subscribe(
                            1,
                            Properties.EMPTY,
                            List.of(
                                    new Subscription("bad", 0),
                                    new Subscription("job", 1),
                                    new Subscription("job", noLocal))));
            assertThat(((SubAck) client.receive().getFirst()).reasons())
                    .containsExactly(
                            ReasonCode.TOPIC_FILTER_INVALID,
                            ReasonCode.granted(1),
                            ReasonCode.TOPIC_FILTER_INVALID);
        }
    }

    @Test
    void theGrowthOfASubscribeIsLimited() {
        try (TestClient client = connected(ProtocolVersion.V5, "all a a " + "b".repeat(10_000))) {
            client.send(
                    new Subscribe(
                            1,
                            Properties.EMPTY,
                            Collections.nCopies(101, new Subscription("a", 0))));
            assertThat(client.receive())
                    .map(it -> ((Disconnect) it).reason())
                    .containsExactly(ReasonCode.PACKET_TOO_LARGE);
            assertThat(client.broker.session().subscriptions).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"NOT_AUTHORIZED, 0", "QUOTA_EXCEEDED, 0", "STORAGE_UNAVAILABLE, 1"})
    void aFailedAutomaticSubscriptionEndsTheConnectionIfARetryMayHelp(Reason reason, int ends) {
        try (TestClient client =
                new TestClient(ProtocolVersion.V5, TestClient.SETTINGS, rules("", "a"))) {
            client.broker.sessionRefusal = new Refusal(reason, "refused");
            client.send(TestClient.connect(ProtocolVersion.V5));
            assertThat(client.receive()).hasSize(1 + ends);
            assertThat(client.broker.session().ends).hasSize(ends);
            assertThat(client.metrics.count("mortise_mqtt_auto_subscriptions_failed_total"))
                    .isEqualTo(1);
        }
    }

    private static TestClient connected(ProtocolVersion version, String rewrite) {
        TestClient client = new TestClient(version, TestClient.SETTINGS, rules(rewrite, ""));
        client.send(TestClient.connect(version));
        assertThat(client.receive()).hasSize(1);
        return client;
    }

    private static TopicRules rules(String rewrite, String subscribe) {
        return TopicRules.from(
                new PluginConfig(Map.of("topicRewrite", rewrite, "autoSubscribe", subscribe)));
    }
}
