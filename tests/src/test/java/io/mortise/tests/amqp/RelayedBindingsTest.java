// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * Streams and exchanges that are bound to {@code amq.topic} get the messages of other protocols.
 */
@Tag("system")
@Tag("no-rerun")
class RelayedBindingsTest {
    private static final String LARGE = "x".repeat(1_000);

    @TempDir Path data;
    private AmqpBroker broker;
    private Connection connection;
    private Channel channel;
    private Mqtt5BlockingClient device;

    @BeforeEach
    void start() throws Exception {
        broker = AmqpBroker.start(data);
        connection = broker.connect();
        channel = connection.createChannel();
        device =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.broker().port("mqtt"))
                        .buildBlocking();
        device.connect();
    }

    @AfterEach
    void stop() throws IOException {
        device.disconnect();
        connection.close();
        broker.close();
    }

    @Test
    void aStreamGetsEachMessageOnceAndInOrderAcrossRestarts() throws Exception {
        channel.queueDeclare("log", true, false, false, Map.of("x-queue-type", "stream"));
        channel.queueBind("log", "amq.topic", "*.temp");
        for (int round = 0; round < 3; round++) {
            burst(round * 3_000, 3_000);
            stop();
            start();
        }
        publish("dev0/temp", "end");

        assertThat(bodiesUntilEnd(consume("log", Map.of("x-stream-offset", "first"))))
                .isEqualTo(numbers(9_000));
    }

    @Test
    void aHashExchangeKeepsEachDeviceInOneQueue() throws Exception {
        channel.exchangeDeclare("spread", "x-consistent-hash", true);
        channel.exchangeBind("spread", "amq.topic", "#");
        var arrived = new LinkedBlockingQueue<Delivery>();
        for (String queue : List.of("a", "b")) {
            declare(queue, "spread", "1");
            channel.basicConsume(queue, true, queue, (_, it) -> arrived.add(it), _ -> {});
        }
        burst(0, 700);

        List<Delivery> all = new ArrayList<>();
        while (all.size() < 700) {
            all.add(next(arrived));
        }
        for (int i = 0; i < 7; i++) {
            String key = "dev" + i + ".temp";
            assertThat(all.stream().filter(it -> it.getEnvelope().getRoutingKey().equals(key)))
                    .extracting(it -> Integer.parseInt(body(it)))
                    .hasSize(100)
                    .doesNotHaveDuplicates()
                    .isSorted();
        }
    }

    @Test
    void aChangeOfBindingsDoesNotApplyToAcknowledgedMessages() throws Exception {
        channel.exchangeBind("amq.fanout", "amq.topic", "#");
        declare("early", "amq.fanout", "");
        declare("direct", "amq.fanout", "");
        burst(0, 3_000);
        channel.queueBind("direct", "amq.topic", "*.temp");
        declare("late", "amq.fanout", "");
        publish("dev0/temp", "end");
        channel.exchangeUnbind("amq.fanout", "amq.topic", "#");

        assertThat(bodiesUntilEnd(consume("early", Map.of()))).isEqualTo(numbers(3_000));
        assertThat(bodiesUntilEnd(consume("direct", Map.of()))).isEqualTo(numbers(3_000));
        assertThat(bodiesUntilEnd(consume("late", Map.of()))).isEmpty();
        assertThat(channel.basicGet("direct", true)).isNull();
    }

    @Test
    void aCopyLooksLikeItsOriginal() throws Exception {
        channel.exchangeBind("amq.headers", "amq.topic", "orders.#");
        declare("direct", "amq.topic", "orders.#");
        channel.queueDeclare("copied", true, false, false, null);
        channel.queueBind("copied", "amq.headers", "", Map.of("region", "eu"));
        long anHourAgo = System.currentTimeMillis() - 3_600_000;
        var record = new ProducerRecord<>("orders", null, anHourAgo, "a.b/new", "order");
        record.headers()
                .add("region", "eu".getBytes(UTF_8))
                .add("reply-to", "answers/1".getBytes(UTF_8))
                .add("m.A", "not the broker's".getBytes(UTF_8));
        Map<String, Object> settings =
                Map.of("bootstrap.servers", "127.0.0.1:" + broker.broker().port("kafka"));
        try (var producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(record).get();
        }

        Delivery copy = next(consume("copied", Map.of()));
        assertThat(copy.getEnvelope().getExchange()).isEqualTo("amq.topic");
        assertThat(copy.getEnvelope().getRoutingKey()).isEqualTo("orders.a%2Eb.new");
        assertThat(copy.getProperties())
                .isEqualTo(next(consume("direct", Map.of())).getProperties());
    }

    @Test
    void aRefusedCopyIsHeldUntilItsStreamAcceptsIt() throws Exception {
        channel.queueDeclare("log", true, false, false, Map.of("x-queue-type", "stream"));
        channel.exchangeBind("amq.fanout", "amq.topic", "#");
        channel.queueBind("log", "amq.fanout", "");
        declare("other", "amq.fanout", "");
        limitSize("amq.queue.log", "100");

        publish("dev0/temp", LARGE);
        publish("dev0/temp", "end");

        Await.until("the held messages", () -> metric("held_messages") == 2);
        assertThat(metric("refusals_total")).isPositive();
        channel.exchangeUnbind("amq.fanout", "amq.topic", "#");
        stop();
        start();
        limitSize("amq.queue.log", null);
        BlockingQueue<Delivery> log = consume("log", Map.of("x-stream-offset", "first"));
        assertThat(List.of(body(next(log)), body(next(log)))).containsExactly(LARGE, "end");
        assertThat(channel.messageCount("other")).isEqualTo(2);
        Await.until("no held message", () -> metric("held_messages") == 0);
    }

    @Test
    void laterMessagesWaitBehindARefusedCopyOnlyInItsStream() throws Exception {
        channel.exchangeBind("amq.fanout", "amq.topic", "#");
        declare("other", "amq.fanout", "");
        for (String stream : List.of("a", "b", "deleted")) {
            channel.queueDeclare(stream, true, false, false, Map.of("x-queue-type", "stream"));
            channel.queueBind(stream, "amq.fanout", "");
            limitSize("amq.queue." + stream, "100");
        }
        var _ =
                device.toAsync()
                        .publishWith()
                        .topic("dev0/temp")
                        .payload(LARGE.getBytes(UTF_8))
                        .qos(MqttQos.AT_LEAST_ONCE)
                        .send();
        burst(0, 3_000);
        publish("dev0/temp", "end");
        List<String> expected = new ArrayList<>(numbers(3_000));
        expected.addFirst(LARGE);

        assertThat(bodiesUntilEnd(consume("other", Map.of()))).isEqualTo(expected);
        declare("late", "amq.fanout", "");
        channel.queueDelete("deleted");
        for (String stream : List.of("a", "b")) {
            limitSize("amq.queue." + stream, null);
            assertThat(bodiesUntilEnd(consume(stream, Map.of("x-stream-offset", "first"))))
                    .isEqualTo(expected);
        }
        Await.until("no held message", () -> metric("held_messages") == 0);
        assertThat(channel.messageCount("other")).isZero();
        assertThat(channel.messageCount("late")).isZero();
    }

    @Test
    void allMessagesWaitInOrderWhenNoMoreCanBeHeld() throws Exception {
        channel.exchangeBind("amq.fanout", "amq.topic", "#");
        // With these names, the notes of about 600 messages reach the limit.
        for (int i = 0; i < 20; i++) {
            declare("q".repeat(250) + i, "amq.fanout", "");
        }
        limitSize("amq.default", "100");
        publish("dev0/temp", LARGE);
        burst(0, 800);
        publish("dev0/temp", "end");
        Await.until("the limit", () -> metric("held_messages") > 500);
        assertThat(metric("backlog_messages")).isGreaterThan(100);

        limitSize("amq.default", null);

        List<String> expected = new ArrayList<>(numbers(800));
        expected.addFirst(LARGE);
        for (int i : List.of(0, 19)) {
            assertThat(bodiesUntilEnd(consume("q".repeat(250) + i, Map.of()))).isEqualTo(expected);
        }
    }

    @Test
    void aCopyWaitsBehindAHeldOneWhenNoFurtherTargetCanBeBlocked() throws Exception {
        String huge = "x".repeat(1_000_000);
        // The held payloads of 34 streams exceed the limit of 32 MB.
        for (int i = 0; i <= 34; i++) {
            channel.queueDeclare("s" + i, true, false, false, Map.of("x-queue-type", "stream"));
            channel.queueBind("s" + i, "amq.topic", "dev0." + i);
            limitSize("amq.queue.s" + i, i < 34 ? "10000" : "100");
        }
        channel.queueBind("s0", "amq.topic", "dev0.34");
        for (int i = 0; i < 34; i++) {
            publish("dev0/" + i, huge);
        }
        Await.until("the held messages", () -> metric("held_messages") == 34);

        publish("dev0/34", LARGE);
        publish("dev0/34", "end");
        Await.until("the waiting messages", () -> metric("backlog_messages") > 0);
        double refusals = metric("refusals_total");
        Await.until("two retries", () -> metric("refusals_total") >= refusals + 2);
        limitSize("amq.queue.s0", null);
        limitSize("amq.queue.s34", null);

        assertThat(bodiesUntilEnd(consume("s0", Map.of("x-stream-offset", "first"))))
                .map(String::length)
                .containsExactly(huge.length(), LARGE.length());
    }

    @Test
    void aFullQueueKeepsTheMessagesThatOtherProtocolsHaveAcknowledged() throws Exception {
        Map<String, Object> limit = Map.of("x-max-length", 5, "x-overflow", "reject-publish");
        channel.queueDeclare("direct", true, false, false, limit);
        channel.queueDeclare("copied", true, false, false, limit);
        channel.queueBind("direct", "amq.topic", "#");
        channel.queueBind("copied", "amq.fanout", "");
        channel.exchangeBind("amq.fanout", "amq.topic", "#");
        burst(0, 20);
        publish("dev0/temp", "end");
        declare("late", "amq.fanout", "other"); // A new binding waits for the copies.

        channel.confirmSelect();
        channel.basicPublish("amq.fanout", "", null, "refused".getBytes(UTF_8));

        assertThat(channel.waitForConfirms()).isFalse();
        assertThat(bodiesUntilEnd(consume("direct", Map.of()))).isEqualTo(numbers(20));
        assertThat(bodiesUntilEnd(consume("copied", Map.of()))).isEqualTo(numbers(20));
    }

    @Test
    void aChangeOfBindingsIsRefusedIfEarlierMessagesMakeNoProgress() throws Exception {
        channel.exchangeBind("amq.fanout", "amq.topic", "#");
        // The names exceed the note of a held message, so a refusal makes all messages wait.
        for (int i = 0; i < 40; i++) {
            declare("q".repeat(250) + i, "amq.fanout", "");
        }
        channel.queueDeclare("late", true, false, false, null);
        limitSize("amq.default", "100");
        publish("dev0/temp", LARGE);

        Connection other = broker.connect();
        try {
            assertThatThrownBy(() -> other.createChannel().queueBind("late", "amq.fanout", ""))
                    .rootCause()
                    .hasMessageContainingAll("reply-code=506", "have waited 30 s");
        } finally {
            other.abort();
        }

        limitSize("amq.default", null);
        publish("dev0/temp", "end");
        assertThat(bodiesUntilEnd(consume("q".repeat(250) + 0, Map.of()))).containsExactly(LARGE);
        assertThat(channel.messageCount("late")).isZero();
        stop();
        start();
        channel.confirmSelect();
        channel.basicPublish("amq.fanout", "", null, "unbound".getBytes(UTF_8));
        channel.waitForConfirmsOrDie();
        assertThat(channel.messageCount("late")).isZero();
    }

    @Test
    void aNewBindingWaitsAsLongAsEarlierMessagesDo() throws Exception {
        channel.exchangeBind("amq.fanout", "amq.topic", "#");
        // The names exceed the note of a held message, so a refusal makes all messages wait.
        for (int i = 0; i < 40; i++) {
            declare("q".repeat(250) + i, "amq.fanout", "");
        }
        channel.queueDeclare("late", true, false, false, null);
        limitSize("amq.default", "100");
        publish("dev0/temp", LARGE);
        Await.until("a refusal", () -> metric("refusals_total") >= 40);
        burst(0, 10);

        var binding = new FutureTask<>(() -> channel.queueBind("late", "amq.fanout", ""));
        Thread.startVirtualThread(binding);

        assertThatThrownBy(() -> binding.get(7, TimeUnit.SECONDS))
                .isInstanceOf(TimeoutException.class);
        assertThat(metric("backlog_messages")).isEqualTo(11);
        limitSize("amq.default", null);
        binding.get();
        publish("dev0/temp", "end");
        assertThat(bodiesUntilEnd(consume("late", Map.of()))).isEmpty();
        assertThat(bodiesUntilEnd(consume("q".repeat(250) + 0, Map.of())))
                .startsWith(LARGE)
                .endsWith(numbers(10).toArray(String[]::new))
                .hasSize(11);
    }

    @Test
    void theAlternateExchangeGetsTheMessagesThatNoBindingMatches() throws Exception {
        declare("unmatched", "amq.fanout", "");
        declare("direct", "amq.topic", "*.temp");
        try (var api = new ManagementClient(broker)) {
            api.expect(
                    201,
                    "PUT",
                    "policies/%2F/rest",
                    "{'pattern': '^amq.topic$', 'apply-to': 'exchanges',"
                            + " 'definition': {'alternate-exchange': 'amq.fanout'}}");
        }
        publish("dev0/temp", "matched");
        publish("dev0/load", "first");
        stop();
        start();
        channel.confirmSelect();
        channel.basicPublish("amq.topic", "dev0.load", null, "of AMQP".getBytes(UTF_8));
        channel.waitForConfirmsOrDie();
        publish("dev0/load", "end");
        try (var api = new ManagementClient(broker)) {
            api.expect(204, "DELETE", "policies/%2F/rest", "");
        }
        publish("dev0/load", "too late");

        assertThat(bodiesUntilEnd(consume("unmatched", Map.of())))
                .containsExactlyInAnyOrder("first", "of AMQP");
        assertThat(channel.messageCount("direct")).isEqualTo(1);
    }

    private void limitSize(String topic, @Nullable String bytes) {
        Topics topics = broker.broker().broker().topics();
        topics.alterConfig(
                        Objects.requireNonNull(topics.find(TenantId.DEFAULT, topic)).id(),
                        Collections.singletonMap("max.message.bytes", bytes))
                .toCompletableFuture()
                .join();
    }

    private double metric(String name) {
        String prefix = "mortise_amqp_relay_" + name;
        return broker.broker()
                .administration()
                .metrics()
                .lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private void declare(String queue, String exchange, String key) throws IOException {
        channel.queueDeclare(queue, true, false, false, null);
        channel.queueBind(queue, exchange, key);
    }

    private void publish(String topic, String body) {
        device.publishWith()
                .topic(topic)
                .payload(body.getBytes(UTF_8))
                .qos(MqttQos.AT_LEAST_ONCE)
                .send();
    }

    /** Publishes consecutive numbers to seven topics, and waits for their acknowledgements. */
    private void burst(int first, int count) {
        CompletableFuture.allOf(
                        IntStream.range(first, first + count)
                                .mapToObj(
                                        it ->
                                                device.toAsync()
                                                        .publishWith()
                                                        .topic("dev" + it % 7 + "/temp")
                                                        .payload(
                                                                Integer.toString(it)
                                                                        .getBytes(UTF_8))
                                                        .qos(MqttQos.AT_LEAST_ONCE)
                                                        .send())
                                .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    private BlockingQueue<Delivery> consume(String queue, Map<String, Object> arguments)
            throws IOException {
        var arrived = new LinkedBlockingQueue<Delivery>();
        Channel own = connection.createChannel();
        own.basicQos(10_000);
        own.basicConsume(queue, false, arguments, (_, it) -> arrived.add(it), _ -> {});
        return arrived;
    }

    private static Delivery next(BlockingQueue<Delivery> arrived) throws InterruptedException {
        Delivery delivery = arrived.poll(30, TimeUnit.SECONDS);
        assertThat(delivery).isNotNull();
        return delivery;
    }

    private static List<String> bodiesUntilEnd(BlockingQueue<Delivery> arrived)
            throws InterruptedException {
        List<String> bodies = new ArrayList<>();
        for (String body; !(body = body(next(arrived))).equals("end"); ) {
            bodies.add(body);
        }
        return bodies;
    }

    private static String body(Delivery delivery) {
        return new String(delivery.getBody(), UTF_8);
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }
}
