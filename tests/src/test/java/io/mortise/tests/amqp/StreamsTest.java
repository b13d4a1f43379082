// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;

import io.mortise.kernel.partition.Markers;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Queues of type stream: logs that many read from wherever they like. */
class StreamsTest {
    private static final Map<String, Object> STREAM = Map.of("x-queue-type", "stream");

    @TempDir Path data;

    @Test
    void manyReadTheSameFromWhereTheyLike() throws Exception {
        try (AmqpBroker broker = AmqpBroker.start(data);
                Connection connection = broker.connect()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("log", true, false, false, STREAM);
            channel.queueBind("log", "amq.topic", "stream.#");
            channel.queueBind("log", "amq.direct", "k");
            publish(channel, "", "log", "0");
            publish(channel, "amq.topic", "stream.x.y", "1");
            publish(channel, "amq.direct", "k", "2");
            for (int i = 3; i < 50; i++) {
                publish(channel, "", "log", "" + i);
            }
            assertThat(channel.queueDeclarePassive("log").getMessageCount()).isEqualTo(50);
            assertThat(read(connection, "first", 50)).isEqualTo(numbers(0, 50));
            assertThat(read(connection, "first", 50)).isEqualTo(numbers(0, 50));
            assertThat(read(connection, 17L, 33)).isEqualTo(numbers(17, 50));
            assertThat(read(connection, "last", 1)).isEqualTo(numbers(49, 50));
            assertThat(read(connection, "1h", 50)).isEqualTo(numbers(0, 50));
            assertThat(read(connection, Date.from(Instant.EPOCH), 50)).isEqualTo(numbers(0, 50));
            assertThat(channel.queueDeclarePassive("log").getMessageCount()).isEqualTo(50);
        }
        try (AmqpBroker broker = AmqpBroker.start(data);
                Connection connection = broker.connect()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            assertThat(read(connection, "first", 50)).isEqualTo(numbers(0, 50));
            publish(channel, "amq.direct", "k", "50");
            assertThat(read(connection, 49L, 2)).isEqualTo(numbers(49, 51));
        }
    }

    @Test
    void aReaderFollowsWithinItsPrefetch() throws Exception {
        try (AmqpBroker broker = AmqpBroker.start(data);
                Connection connection = broker.connect()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("log", true, false, false, STREAM);
            publish(channel, "", "log", "before");
            channel.basicQos(2);
            BlockingQueue<Delivery> got = new LinkedBlockingQueue<>();
            CountDownLatch cancelled = new CountDownLatch(1);
            channel.basicConsume(
                    "log", false, (_, message) -> got.add(message), _ -> cancelled.countDown());
            for (int i = 0; i < 5; i++) {
                publish(channel, "", "log", "" + i);
            }
            assertThat(text(got.poll(10, TimeUnit.SECONDS))).isEqualTo("0");
            Delivery second = got.poll(10, TimeUnit.SECONDS);
            assertThat(text(second)).isEqualTo("1");
            assertThat(got.poll(200, TimeUnit.MILLISECONDS)).isNull();
            channel.basicAck(second.getEnvelope().getDeliveryTag(), true);
            assertThat(text(got.poll(10, TimeUnit.SECONDS))).isEqualTo("2");
            Delivery fourth = got.poll(10, TimeUnit.SECONDS);
            channel.basicNack(fourth.getEnvelope().getDeliveryTag(), false, true);
            assertThat(text(got.poll(10, TimeUnit.SECONDS))).isEqualTo("4");
            channel.queueDelete("log");
            assertThat(cancelled.await(10, TimeUnit.SECONDS)).isTrue();
            channel.queueDeclare("log", true, false, false, STREAM);
            assertThat(channel.queueDeclarePassive("log").getMessageCount()).isZero();
        }
    }

    @Test
    void whatCommitsLaterComesNext() throws Exception {
        try (AmqpBroker broker = AmqpBroker.start(data);
                Connection connection = broker.connect()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("log", true, false, false, STREAM);
            publish(channel, "", "log", "before");
            Partition log = log(broker);
            CompletableFuture<Boolean> durable = new CompletableFuture<>();
            Markers.append(log, 7, 0, "open", refusal -> durable.complete(refusal == null));
            assertThat(durable.get(10, TimeUnit.SECONDS)).isTrue();
            channel.basicQos(9);
            BlockingQueue<Delivery> got = new LinkedBlockingQueue<>();
            channel.basicConsume("log", false, (_, message) -> got.add(message), _ -> {});
            Markers.commit(log, 7, _ -> {});
            assertThat(text(got.poll(10, TimeUnit.SECONDS))).isEqualTo("open");
        }
    }

    private static Partition log(AmqpBroker broker) {
        return broker.broker().broker().topics().all(TenantId.DEFAULT).stream()
                .filter(it -> it.name().endsWith("log"))
                .map(it -> it.partition(0))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void readersFilter() throws Exception {
        try (AmqpBroker broker = AmqpBroker.start(data);
                Connection connection = broker.connect()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("log", true, false, false, STREAM);
            for (int i = 0; i < 10; i++) {
                Map<String, Object> headers = new HashMap<>();
                if (i < 8) {
                    headers.put("x-stream-filter-value", i % 2 == 0 ? "even" : "odd");
                } else if (i == 9) {
                    headers.put("x-stream-filter-value", "");
                }
                channel.basicPublish(
                        "",
                        "log",
                        new AMQP.BasicProperties.Builder().headers(headers).build(),
                        ("" + i).getBytes(UTF_8));
            }
            channel.waitForConfirmsOrDie(10_000);
            Map<String, Object> arguments = new HashMap<>(Map.of("x-stream-offset", "first"));
            arguments.put("x-stream-filter", List.of("odd"));
            assertThat(read(connection, arguments, 4)).containsExactly("1", "3", "5", "7");
            arguments.put("x-stream-match-unfiltered", true);
            assertThat(read(connection, arguments, 6))
                    .containsExactly("1", "3", "5", "7", "8", "9");
        }
    }

    @Test
    void whatAStreamCannotDo() throws Exception {
        try (AmqpBroker broker = AmqpBroker.start(data);
                Connection connection = broker.connect()) {
            connection.createChannel().queueDeclare("log", true, false, false, STREAM);
            String log = "queue 'log' in vhost '/'";
            Errors errors = new Errors(broker);
            errors.onChannel(
                    406,
                    "consumer prefetch count is not set for stream " + log,
                    it -> it.basicConsume("log", false, (_, _) -> {}, _ -> {}));
            errors.onConnection(
                    540,
                    "automatic acknowledgement not supported by stream " + log,
                    it -> {
                        it.basicQos(1);
                        it.basicConsume("log", true, (_, _) -> {}, _ -> {});
                    });
            errors.onConnection(
                    540,
                    log + " does not support global qos",
                    it -> {
                        it.basicQos(1, true);
                        it.basicConsume("log", false, (_, _) -> {}, _ -> {});
                    });
            errors.onChannel(
                    406,
                    "invalid arg 'x-stream-offset' for " + log + ": soon",
                    it -> {
                        it.basicQos(1);
                        it.basicConsume(
                                "log",
                                false,
                                Map.of("x-stream-offset", "soon"),
                                (_, _) -> {},
                                _ -> {});
                    });
            errors.onConnection(
                    540,
                    "basic.get not supported by stream queues " + log,
                    it -> it.basicGet("log", false));
            errors.onConnection(
                    540,
                    "queue.purge not supported by stream queues " + log,
                    it -> it.queuePurge("log"));
            errors.onChannel(
                    406,
                    "invalid property 'non-durable' for queue 'brief' in vhost '/'",
                    it -> it.queueDeclare("brief", false, false, false, STREAM));
            errors.onChannel(
                    406,
                    "inequivalent arg 'x-queue-type' for "
                            + log
                            + ": received none but current is the value 'stream' of type 'longstr'",
                    it -> it.queueDeclare("log", true, false, false, null));
        }
    }

    private static void publish(Channel channel, String exchange, String key, String body)
            throws Exception {
        channel.basicPublish(exchange, key, null, body.getBytes(UTF_8));
        channel.waitForConfirmsOrDie(10_000);
    }

    private static List<String> numbers(int from, int to) {
        List<String> numbers = new ArrayList<>();
        for (int i = from; i < to; i++) {
            numbers.add("" + i);
        }
        return numbers;
    }

    private static List<String> read(Connection connection, Object offset, int count)
            throws Exception {
        return read(connection, Map.of("x-stream-offset", offset), count);
    }

    /** Reads so many messages on a channel of its own, and looks that no more come. */
    private static List<String> read(
            Connection connection, Map<String, Object> arguments, int count) throws Exception {
        Channel channel = connection.createChannel();
        channel.basicQos(7);
        BlockingQueue<Delivery> got = new LinkedBlockingQueue<>();
        channel.basicConsume(
                "log",
                false,
                arguments,
                (_, message) -> {
                    got.add(message);
                    channel.basicAck(message.getEnvelope().getDeliveryTag(), false);
                },
                _ -> {});
        List<String> bodies = new ArrayList<>();
        long last = -1;
        while (bodies.size() < count) {
            Delivery message = got.poll(10, TimeUnit.SECONDS);
            assertThat(message).as("after %s", bodies).isNotNull();
            long offset = (Long) message.getProperties().getHeaders().get("x-stream-offset");
            assertThat(offset).isGreaterThan(last);
            last = offset;
            bodies.add(text(message));
        }
        assertThat(got.poll(50, TimeUnit.MILLISECONDS)).isNull();
        channel.close();
        return bodies;
    }

    private static String text(Delivery message) {
        return message == null ? "nothing" : new String(message.getBody(), UTF_8);
    }
}
