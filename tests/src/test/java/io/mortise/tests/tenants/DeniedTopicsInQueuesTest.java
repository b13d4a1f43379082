// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.spi.testing.Await;
import io.mortise.tests.tenants.Account.Device;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** The messages of a denied topic in queues and streams. */
@Tag("system")
class DeniedTopicsInQueuesTest extends DenialFixture {
    @Test
    void aDeniedTopicIsNotReadThroughAQueue() throws Exception {
        Account boss = tenant("bank");
        Account bob = new Account("bob@bank", "bank").create(broker, "none");
        command(0, "acl add --tenant bank --user bob@bank --resource queue *");
        command(0, "acl add --tenant bank --user bob@bank --resource exchange *");
        try (Connection owner = boss.amqp(broker);
                Connection reader = bob.amqp(broker);
                Device device = boss.mqtt(broker, "clerk")) {
            Channel channel = reader.createChannel();
            for (String queue : List.of("direct", "copies", "dead")) {
                channel.queueDeclare(queue, true, false, false, Map.of());
            }
            Map<String, Object> expiring =
                    Map.of(
                            "x-message-ttl", 0,
                            "x-dead-letter-exchange", "",
                            "x-dead-letter-routing-key", "dead");
            channel.queueDeclare("expiring", true, false, false, expiring);
            channel.queueDeclare("log", true, false, false, Map.of("x-queue-type", "stream"));
            channel.queueBind("direct", "amq.topic", "payroll.#");
            channel.queueBind("expiring", "amq.topic", "payroll.#");
            channel.queueBind("copies", "amq.topic", "#");
            channel.queueBind("log", "amq.topic", "#");

            command(
                    0,
                    "acl add --deny --tenant bank --user bob@bank --operation read payroll/may/#");
            Channel others = owner.createChannel();
            device.publish("payroll/may", "secret of MQTT");
            publish(others, "amq.topic", "payroll.may", "secret of AMQP");
            publish(others, "amq.topic", "payroll.dates", "open");

            assertThat(call(bob, 200, "GET", "/queues/copies/messages", ""))
                    .contains("open")
                    .doesNotContain("secret");
            assertThat(drain(channel, "direct")).containsExactly("open");
            assertThat(drain(channel, "copies")).containsExactly("open");
            var letters = new CopyOnWriteArrayList<String>();
            var _ = consume(reader, "dead", true, letters);
            var streamed = new CopyOnWriteArrayList<String>();
            channel.basicQos(10);
            channel.basicConsume(
                    "log",
                    false,
                    Map.of("x-stream-offset", "first"),
                    (_, it) -> streamed.add(new String(it.getBody(), UTF_8)),
                    _ -> {});
            Await.until(
                    "the last message",
                    () -> letters.contains("open") && streamed.contains("open"));
            assertThat(letters).containsExactly("open");
            assertThat(streamed).containsExactly("open");
            assertThat(drain(others, "direct")).containsExactly("secret of MQTT", "secret of AMQP");
            assertThatThrownBy(() -> channel.queueBind("direct", "amq.topic", "payroll.may.*"))
                    .cause()
                    .hasMessageContaining("reply-code=403");
        }
    }

    @Test
    void anExclusiveQueueDropsWhatItsUserIsDenied() throws Exception {
        Account boss = tenant("mill");
        Account bob = new Account("bob@mill", "mill").create(broker, "operator");
        command(0, "acl add --deny --tenant mill --user bob@mill --operation read mill/secret");
        double before = deniedMessages();
        try (Connection owner = boss.amqp(broker);
                Connection reader = bob.amqp(broker)) {
            Channel others = owner.createChannel();
            others.queueDeclare("dead", true, false, false, Map.of());
            Map<String, Object> bounded = new HashMap<>(relayTo("", "dead"));
            bounded.remove("x-message-ttl");
            bounded.putAll(Map.of("x-max-length", 3, "x-overflow", "reject-publish"));
            Channel channel = reader.createChannel();
            channel.queueDeclare("own", false, true, false, bounded);
            channel.queueDeclare("durable", true, false, false, Map.of());
            for (String queue : List.of("own", "durable")) {
                channel.queueBind(queue, "amq.topic", "mill.#");
            }
            for (int i = 0; i < 3; i++) {
                publish(others, "amq.topic", "mill.secret", "secret");
            }
            assertThat(channel.messageCount("own")).isZero();
            assertThat(drain(channel, "own")).isEmpty();

            publish(others, "amq.topic", "mill.line", "open");
            assertThat(drain(channel, "own")).containsExactly("open");
            assertThat(drain(channel, "durable")).containsExactly("open");
            assertThat(drain(others, "durable")).containsExactly("secret", "secret", "secret");
            assertThat(drain(others, "dead")).isEmpty();
            assertThat(deniedMessages() - before).isEqualTo(3);
        }
    }

    private double deniedMessages() {
        return broker.administration()
                .metrics()
                .lines()
                .filter(it -> it.startsWith("mortise_queue_denied_messages_total"))
                .mapToDouble(it -> Double.parseDouble(it.substring(it.lastIndexOf(' '))))
                .sum();
    }

    @Test
    void aDeniedCatchAllTopicIsNotReadThroughAQueue() throws Exception {
        Account boss = tenant("home");
        Account bob = new Account("bob@home", "home").create(broker, "operator");
        command(0, "acl add --deny --tenant home --user bob@home --operation read mqtt");
        try (Connection owner = boss.amqp(broker);
                Connection reader = bob.amqp(broker);
                Device device = boss.mqtt(broker, "lamp")) {
            Channel others = owner.createChannel();
            for (String queue : List.of("direct", "copies", "dead")) {
                others.queueDeclare(queue, true, false, false, Map.of());
            }
            Map<String, Object> expiring =
                    Map.of(
                            "x-message-ttl", 0,
                            "x-dead-letter-exchange", "",
                            "x-dead-letter-routing-key", "dead");
            others.queueDeclare("expiring", true, false, false, expiring);
            for (String queue : List.of("direct", "expiring")) {
                others.queueBind(queue, "amq.topic", "ann@example.#");
                others.queueBind(queue, "amq.topic", "news.#");
            }
            others.queueBind("copies", "amq.topic", "#");

            device.publish("ann@example/door", "secret of MQTT");
            publish(others, "amq.topic", "ann@example.door", "secret of AMQP");
            publish(others, "amq.topic", ".home.door", "secret without a first level");
            Await.until("two dead letters", () -> preview(boss, "dead").contains("secret of AMQP"));
            publish(others, "amq.topic", "news.today", "open");
            Await.until("the last dead letter", () -> preview(boss, "dead").contains("open"));

            Channel channel = reader.createChannel();
            for (String queue : List.of("direct", "copies", "dead")) {
                assertThat(preview(bob, queue)).as(queue).doesNotContain("secret");
                assertThat(drain(channel, queue)).as(queue).containsExactly("open");
            }
            assertThat(drain(others, "direct")).containsExactly("secret of MQTT", "secret of AMQP");
            assertThatThrownBy(() -> channel.queueBind("direct", "amq.topic", ".home.*"))
                    .cause()
                    .hasMessageContaining("reply-code=403");
        }
    }

    @Test
    void aTopicPermissionRestrictsBindingsButNotDeliveries() throws Exception {
        Account root = new Account("root5", "default").create(broker, "administrator");
        call(root, 201, "PUT", "/api/vhosts/post", "");
        try (Connection connection = root.amqp(broker, "post")) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("letters", true, false, false, Map.of());
            channel.queueBind("letters", "amq.topic", "mail.#");
            String permission = "{'exchange': 'amq.topic', 'write': '.*', 'read': '^news'}";
            call(root, 201, "PUT", "/api/topic-permissions/post/root5", permission);

            publish(channel, "amq.topic", "mail.in", "letter");

            assertThat(drain(channel, "letters")).containsExactly("letter");
        }
    }
}
