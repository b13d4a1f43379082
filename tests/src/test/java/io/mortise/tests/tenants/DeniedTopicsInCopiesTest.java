// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.spi.testing.Await;
import io.mortise.tests.tenants.Account.Device;

import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** The copies of a denied topic in the topics of queues, streams and exchanges. */
@Tag("system")
class DeniedTopicsInCopiesTest extends DenialFixture {
    /** Publishes to payroll.may, and returns the topics that have a copy or a dead letter of it. */
    private List<String> copySecret(Account boss) throws Exception {
        try (Connection connection = boss.amqp(broker)) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare("lost", "fanout", true);
            channel.queueDeclare("dead", true, false, false, Map.of());
            channel.queueBind("dead", "lost", "");
            channel.queueDeclare(
                    "expiring",
                    true,
                    false,
                    false,
                    Map.of("x-message-ttl", 0, "x-dead-letter-exchange", "lost"));
            channel.queueDeclare("copies", true, false, false, Map.of());
            channel.queueDeclare("log", true, false, false, Map.of("x-queue-type", "stream"));
            channel.exchangeBind("amq.fanout", "amq.topic", "#");
            channel.queueBind("copies", "amq.fanout", "");
            for (String queue : List.of("expiring", "log")) {
                channel.queueBind(queue, "amq.topic", "#");
            }
            publish(channel, "amq.topic", "payroll.may", "secret");
            var letters = new CopyOnWriteArrayList<String>();
            var _ = consume(connection, "dead", false, letters);
            Await.until("the dead letter", () -> !letters.isEmpty());
        }
        return List.of("amq.default", "amq.queue.log", "amq.exchange.lost");
    }

    @Test
    void anExchangeBehindAmqTopicShowsNoDeniedMessage() throws Exception {
        Account boss = tenant("mill");
        Account bob = new Account("bob@mill", "mill").create(broker, "operator");
        command(0, "acl add --deny --tenant mill --user bob@mill --operation read payroll/may");
        try (Connection owner = boss.amqp(broker);
                Connection reader = bob.amqp(broker);
                Device device = boss.mqtt(broker, "clock")) {
            Channel channel = owner.createChannel();
            channel.exchangeDeclare("spread", "fanout", true);
            channel.exchangeBind("spread", "amq.topic", "#");
            for (String queue : List.of("one", "two")) {
                channel.queueDeclare(queue, true, false, false, Map.of());
                channel.queueBind(queue, "spread", "");
            }
            publish(channel, "amq.topic", "payroll.may", "secret of AMQP");
            device.publish("payroll/may", "secret of MQTT");
            device.publish("payroll/june", "open");
            Await.until("the copy", () -> preview(boss, "one").contains("open"));

            assertThat(drain(reader.createChannel(), "one")).containsExactly("open");
            assertThat(drain(channel, "one")).containsExactly("secret of AMQP", "secret of MQTT");
            assertThat(get(bob, "/messages?topic=amq.exchange.spread")).doesNotContain("secret");
        }
    }

    @Test
    void noExchangeLeadsADeniedTopicToAnotherUsersDeadLetterRoute() throws Exception {
        Account boss = tenant("forge");
        Account bob = new Account("bob@forge", "forge").create(broker, "operator");
        command(0, "acl add --deny --tenant forge --user bob@forge --operation read payroll");
        try (Connection owner = boss.amqp(broker);
                Connection other = bob.amqp(broker)) {
            owner.createChannel()
                    .queueDeclare("relay", true, false, false, relayTo("amq.topic", "public"));
            Channel channel = other.createChannel();
            channel.queueBind("relay", "amq.fanout", "");
            channel.exchangeBind("amq.fanout", "amq.topic", "weather.#");
            channel.exchangeBind("amq.headers", "amq.topic", "#");

            assertThatThrownBy(
                            () ->
                                    other.createChannel()
                                            .exchangeBind("amq.fanout", "amq.topic", "#"))
                    .hasStackTraceContaining("could be dead-lettered");
            assertThatThrownBy(() -> other.createChannel().queueBind("relay", "amq.headers", ""))
                    .hasStackTraceContaining("could be dead-lettered");
        }
    }

    @Test
    void theTopicOfAStreamIsOpenUntilItCanHoldACopy() throws Exception {
        Account boss = tenant("firm");
        Account bob = new Account("bob@firm", "firm").create(broker, "reader");
        for (String resource : List.of("topic", "queue", "exchange")) {
            command(
                    0,
                    "acl add --tenant firm --deny --user bob@firm --type prefix hr- --resource "
                            + resource);
        }
        try (Connection connection = boss.amqp(broker)) {
            Channel channel = connection.createChannel();
            List<String> streams = List.of("bound", "parked", "moved");
            for (String stream : streams) {
                channel.queueDeclare(stream, true, false, false, Map.of("x-queue-type", "stream"));
                publish(channel, "", stream, "invoice");
                assertThat(fetchFirst(bob, "amq.queue." + stream)).isEqualTo("invoice");
            }

            channel.queueDeclare("relay", true, false, false, relayTo("", "parked"));
            channel.queueDeclare("waiting", true, false, false, Map.of());
            for (String queue : List.of("bound", "relay", "waiting")) {
                channel.queueBind(queue, "amq.topic", "hr-pay.#");
            }
            publish(channel, "amq.topic", "hr-pay.may", "secret");
            Await.until("the message", () -> preview(boss, "waiting").contains("secret"));
            command(0, "queue move waiting --to moved --tenant firm");

            for (String stream : streams) {
                String topic = "amq.queue." + stream;
                Await.until(
                        "the copy", () -> get(boss, "/messages?topic=" + topic).contains("secret"));
                assertThatThrownBy(() -> fetchFirst(bob, topic))
                        .isInstanceOf(TopicAuthorizationException.class);
            }
        }
    }

    @Test
    void theCopiesOfADeniedTopicNeedARuleThatNamesTheirTopic() throws Exception {
        List<String> topics = copySecret(tenant("mint"));
        Account bob = new Account("bob@mint", "mint").create(broker, "reader");
        command(0, "acl add --deny --tenant mint --user bob@mint --operation read payroll");

        for (String topic : topics) {
            assertThatThrownBy(() -> fetchFirst(bob, topic))
                    .isInstanceOf(TopicAuthorizationException.class);
            call(bob, 403, "GET", "/messages?topic=" + topic, "");
        }
        assertThat(
                        asOwner(
                                        broker,
                                        200,
                                        "GET /rules/check?tenant=mint&user=bob@mint&operation=read&name=amq.default",
                                        "")
                                .toString())
                .contains("copies of a denied topic");

        command(0, "acl add --tenant mint --user bob@mint --operation read amq.queue.log");
        assertThat(fetchFirst(bob, "amq.queue.log")).isEqualTo("secret");
        call(bob, 403, "GET", "/messages?topic=amq.default", "");
    }

    @Test
    void theCopiesOfADeniedAddressAreHiddenWhereTheOriginalIs() throws Exception {
        Account boss = tenant("fund");
        Account bob = new Account("bob@fund", "fund").create(broker, "operator");
        command(0, "acl add --deny --tenant fund --user bob@fund --operation read payroll/may");
        try (Device device = bob.mqtt(broker, "clerk").subscribe("#")) {
            for (String topic : copySecret(boss)) {
                assertThat(call(boss, 200, "GET", "/messages?topic=" + topic, ""))
                        .contains("secret");
                assertThat(call(bob, 403, "GET", "/messages?topic=" + topic, ""))
                        .doesNotContain("secret");
            }
            device.publish("payroll/end", "end");
            assertThat(device.receiveUntil("end")).containsExactly("end");
        }
        assertThatThrownBy(() -> fetchFirst(bob, "amq.queue.log"))
                .isInstanceOf(TopicAuthorizationException.class);
    }

    @Test
    void theTopicOfAnExchangeIsOpenUntilItsFirstCopy() throws Exception {
        Account boss = tenant("plant");
        Account bob = new Account("bob@plant", "plant").create(broker, "reader");
        command(0, "acl add --deny --tenant plant --user bob@plant --operation read salaries");
        String topic = "amq.exchange.orders";
        try (Connection owner = boss.amqp(broker);
                Device device =
                        bob.mqtt(broker, "clerk").subscribe(topic + "/#").subscribe("end")) {
            Channel channel = declareOrders(owner);
            publish(channel, "", "relay", "letter of a queue");
            assertThat(device.receiveUntil("letter of a queue")).contains("first order");
            assertThat(fetchFirst(bob, topic)).isEqualTo("first order");
            assertThat(call(bob, 200, "GET", "/messages?topic=" + topic, ""))
                    .contains("first order", "letter of a queue");

            publish(channel, "amq.topic", "salaries.may", "secret");
            Await.until("the dead letter", () -> preview(boss, "billing").contains("secret"));

            publish(channel, "amq.topic", "end", "end");
            assertThat(device.receiveUntil("end")).containsExactly("end");
            assertThatThrownBy(() -> fetchFirst(bob, topic))
                    .isInstanceOf(TopicAuthorizationException.class);
            call(bob, 403, "GET", "/messages?topic=" + topic, "");
            assertThat(call(boss, 200, "GET", "/messages?topic=" + topic, "")).contains("secret");
        }
    }

    @Test
    void aCopyThatAFullQueueHasRefusedClosesTheTopicToo() throws Exception {
        Account boss = tenant("silo");
        Account bob = new Account("bob@silo", "silo").create(broker, "reader");
        command(0, "acl add --deny --tenant silo --user bob@silo --operation read wages");
        try (Connection owner = boss.amqp(broker)) {
            Channel channel = declareOrders(owner);
            Map<String, Object> full =
                    Map.of(
                            "x-max-length", 1,
                            "x-overflow", "reject-publish-dlx",
                            "x-dead-letter-exchange", "orders",
                            "x-dead-letter-routing-key", "new");
            channel.queueDeclare("full", true, false, false, full);
            channel.queueBind("full", "amq.topic", "wages.#");
            publish(channel, "amq.topic", "wages.may", "accepted");
            call(bob, 200, "GET", "/messages?topic=amq.exchange.orders", "");

            channel.basicPublish("amq.topic", "wages.may", null, "secret".getBytes(UTF_8));
            Await.until("the dead letter", () -> preview(boss, "billing").contains("secret"));
        }

        call(bob, 403, "GET", "/messages?topic=amq.exchange.orders", "");
    }

    @Test
    void theTopicOfAnExchangeStaysClosedIfItsHistoryIsUnknown() throws Exception {
        Account boss = tenant("barn");
        Account bob = new Account("bob@barn", "barn").create(broker, "reader");
        command(0, "acl add --deny --tenant barn --user bob@barn --operation read salaries");
        command(0, "topic create amq.exchange.orders --tenant barn");
        try (Connection owner = boss.amqp(broker)) {
            declareOrders(owner);
        }

        call(bob, 403, "GET", "/messages?topic=amq.exchange.orders", "");
    }
}
