// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import io.mortise.spi.testing.Await;
import io.mortise.tests.tenants.Account.Device;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** The messages of a denied topic in AMQP's queues, copies and dead letters. */
class DeniedTopicsTest extends TenantFixture {
    /** Gets the messages of a queue until none is left for the channel's user. */
    private static List<String> drain(Channel channel, String queue) throws IOException {
        List<String> texts = new ArrayList<>();
        for (GetResponse it; (it = channel.basicGet(queue, true)) != null; ) {
            texts.add(new String(it.getBody(), UTF_8));
        }
        return texts;
    }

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
            for (String queue : List.of("expiring", "copies", "log")) {
                channel.queueBind(queue, "amq.topic", "#");
            }
            publish(channel, "amq.topic", "payroll.may", "secret");
            var letters = new CopyOnWriteArrayList<String>();
            var _ = consume(connection, "dead", false, letters);
            Await.until("the dead letter", () -> !letters.isEmpty());
        }
        return List.of("amq.default", "amq.queue.log", "amq.exchange.lost");
    }

    private String fetchFirst(Account account, String topic) {
        Map<String, Object> settings = account.kafka(broker, "PLAIN");
        settings.put("auto.offset.reset", "earliest");
        settings.put("fetch.max.wait.ms", 10);
        try (var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(
                    consumer.partitionsFor(topic).stream()
                            .map(it -> new TopicPartition(topic, it.partition()))
                            .toList());
            return consumer.poll(Duration.ofSeconds(60)).iterator().next().value();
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
                assertThat(call(bob, 200, "GET", "/messages?topic=" + topic, ""))
                        .doesNotContain("secret");
            }
            device.publish("payroll/end", "end");
            assertThat(device.receiveUntil("end")).containsExactly("end");
        }
        assertThat(fetchFirst(bob, "amq.queue.log"))
                .as("Kafka knows only whole topics")
                .isEqualTo("secret");
    }
}
