// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAckReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5DisconnectReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.publish.puback.Mqtt5PubAckReasonCode;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;
import io.mortise.tests.rocketmq.RocketClients;
import io.mortise.tests.tenants.Account.Device;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** The quotas of sessions, and of retained and delayed messages. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@Tag("system")
class StateQuotasTest {
    private static final String LARGE = "x".repeat(10_000);

    private Path data;
    private EmbeddedBroker broker;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        data = folder;
        broker = LimitedTenant.startBroker(data);
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    private void restart() throws Exception {
        broker.close();
        broker = LimitedTenant.startBroker(data);
    }

    private static Mqtt5Publish retained(String topic, String payload) {
        return Mqtt5Publish.builder()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .retain(true)
                .payload(payload.getBytes(UTF_8))
                .build();
    }

    static void retain(Device device, String topic, String payload) {
        device.client().publish(retained(topic, payload));
    }

    static void assertRefused(Runnable publish) {
        assertThatThrownBy(publish::run)
                .isInstanceOfSatisfying(
                        Mqtt5PubAckException.class,
                        it ->
                                assertThat(it.getMqttMessage().getReasonCode())
                                        .isEqualTo(Mqtt5PubAckReasonCode.QUOTA_EXCEEDED));
    }

    /** Connects without a persistent session, and has the broker publish a retained will. */
    private void leaveWill(Account account, String topic) {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("mqtt"))
                        .buildBlocking();
        client.connectWith()
                .willPublish(retained(topic, "will"))
                .simpleAuth()
                .username(account.name())
                .password(account.secret().getBytes(UTF_8))
                .applySimpleAuth()
                .send();
        client.disconnectWith()
                .reasonCode(Mqtt5DisconnectReasonCode.DISCONNECT_WITH_WILL_MESSAGE)
                .send();
    }

    private void assertNoNewSession(Account account) {
        assertThatThrownBy(() -> account.mqtt(broker, "third"))
                .isInstanceOfSatisfying(
                        Mqtt5ConnAckException.class,
                        it ->
                                assertThat(it.getMqttMessage().getReasonCode())
                                        .isEqualTo(Mqtt5ConnAckReasonCode.QUOTA_EXCEEDED));
    }

    @Test
    void sessionsLimitsOnlyNewPersistentSessions() throws Exception {
        var tenant = LimitedTenant.create(broker, "fleet", "t");
        Account account = tenant.account();
        account.mqtt(broker, "first").close();
        tenant.limit(broker, "sessions", 2);
        account.mqtt(broker, "second").close();

        assertNoNewSession(account);
        leaveWill(account, "t/gone");
        LimitedTenant.create(broker, "other").account().mqtt(broker, "third").close();

        restart();
        account.mqtt(broker, "first").close();
        assertNoNewSession(account);
        assertThat(tenant.used(broker, "sessions")).isEqualTo(2);

        asOwner(broker, 200, "DELETE /sessions/second?tenant=fleet", "");
        Await.until(
                "the freed place",
                () -> {
                    try (Device _ = account.mqtt(broker, "third")) {
                        return true;
                    } catch (Mqtt5ConnAckException _) {
                        return false;
                    }
                });
    }

    @Test
    void retainedMessagesLimitsOnlyNewAddresses() throws Exception {
        var tenant = LimitedTenant.create(broker, "lamps", "t");
        tenant.limit(broker, "retained.messages", 2);
        try (Device device = tenant.account().mqtt(broker, "lamp")) {
            retain(device, "t/1", "on");
            retain(device, "t/2", "on");
            assertRefused(() -> retain(device, "t/3", "on"));
            retain(device, "t/2", LARGE);
            device.publish("t/3", "not retained");

            retain(device, "t/1", "");
            retain(device, "t/3", "on");
            assertRefused(() -> retain(device, "t/1", "on"));
        }
        leaveWill(tenant.account(), "t/gone");
        Await.until("the will", () -> tenant.used(broker, "retained.messages") == 3);

        restart();
        try (Device device = tenant.account().mqtt(broker, "lamp")) {
            assertRefused(() -> retain(device, "t/4", "on"));
        }
        assertThat(tenant.used(broker, "retained.messages")).isEqualTo(3);
    }

    @Test
    void retainedBytesAllowsWhatDoesNotGrow() {
        var tenant = LimitedTenant.create(broker, "maps", "t");
        tenant.limit(broker, "retained.bytes", 15_000);
        try (Device device = tenant.account().mqtt(broker, "map")) {
            retain(device, "t/1", LARGE);
            retain(device, "t/2", LARGE);
            assertThat(tenant.used(broker, "retained.bytes")).isBetween(20_000L, 20_500L);
            assertRefused(() -> retain(device, "t/3", "x"));
            assertRefused(() -> retain(device, "t/2", LARGE + "x"));
            retain(device, "t/2", LARGE);

            retain(device, "t/1", "");
            retain(device, "t/3", "x");
        }
    }

    @Test
    void delayedBytesAcceptsOrRefusesAWholeAmqpTransaction() throws Exception {
        var tenant = LimitedTenant.create(broker, "batches");
        tenant.limit(broker, "delayed.bytes", 15_000);
        var later =
                new AMQP.BasicProperties.Builder().headers(Map.of("x-delay", 86_400_000)).build();
        try (Connection connection = tenant.account().amqp(broker)) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare(
                    "later", "x-delayed-message", true, false, Map.of("x-delayed-type", "direct"));
            channel.queueDeclare("jobs", true, false, false, Map.of());
            channel.queueBind("jobs", "later", "k");
            channel.txSelect();
            for (int i = 0; i < 4; i++) {
                channel.basicPublish("later", "k", later, LARGE.getBytes(UTF_8));
            }
            channel.txCommit();
            long used = tenant.used(broker, "delayed.bytes");
            assertThat(used).isGreaterThanOrEqualTo(4L * LARGE.length());

            channel.basicPublish("", "jobs", null, "refused".getBytes(UTF_8));
            channel.basicPublish("later", "k", later, LARGE.getBytes(UTF_8));
            assertThatThrownBy(channel::txCommit)
                    .hasStackTraceContaining("reply-code=406")
                    .hasStackTraceContaining("delayed.bytes");

            Channel other = connection.createChannel();
            BlockingQueue<String> received = new LinkedBlockingQueue<>();
            other.basicConsume(
                    "jobs",
                    true,
                    (_, it) -> received.add(new String(it.getBody(), UTF_8)),
                    _ -> {});
            other.txSelect();
            other.basicPublish("", "jobs", null, "at once".getBytes(UTF_8));
            other.txCommit();
            assertThat(received.take()).isEqualTo("at once");

            Channel confirmed = connection.createChannel();
            confirmed.confirmSelect();
            confirmed.basicPublish("later", "k", later, LARGE.getBytes(UTF_8));
            assertThat(confirmed.waitForConfirms()).isFalse();

            Channel unconfirmed = connection.createChannel();
            unconfirmed.basicPublish("later", "k", later, LARGE.getBytes(UTF_8));
            Await.until("the end of the channel without confirms", () -> !unconfirmed.isOpen());
            assertThat(unconfirmed.getCloseReason())
                    .hasMessageContainingAll("406", "delayed.bytes");
            assertThat(tenant.used(broker, "delayed.bytes")).isEqualTo(used);
        }
    }

    @Test
    void delayedBytesCountsAllProtocolsUntilTheMessagesAreGone() throws Exception {
        var tenant = LimitedTenant.create(broker, "later", "t", "u");
        tenant.limit(broker, "delayed.bytes", 15_000);
        try (Device device = tenant.account().mqtt(broker, "timer")) {
            device.publish("$delayed/86400/t/a", LARGE);
            device.publish("$delayed/86400/t/a", LARGE);
            assertRefused(() -> device.publish("$delayed/86400/u/a", "x"));
            device.publish("t/a", "at once");
        }
        long used = tenant.used(broker, "delayed.bytes");
        assertThat(used).isBetween(20_000L, 26_000L);
        assertThat(tenant.used(broker, "stored.bytes")).isLessThan(1_000);
        leaveWill(tenant.account(), "$delayed/86400/t/gone");
        Await.until("the will", () -> tenant.used(broker, "delayed.bytes") > used);

        restart();
        try (RocketClients clients = tenant.account().rocketMq(broker)) {
            var producer = clients.producer();
            var message = RocketClients.message("u", "x");
            message.setDelayTimeSec(3600);
            assertThatThrownBy(() -> producer.send(message))
                    .hasStackTraceContaining("delayed.bytes");

            asOwner(broker, 200, "DELETE /topics/t?tenant=later&force=true", "");
            Await.until("no delayed messages", () -> tenant.used(broker, "delayed.bytes") == 0);
            producer.send(message);
        }
    }
}
