// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.tests.process.BrokerProcess;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The active node is killed while it copies Kafka's records from {@code amq.topic}. */
@Tag("system")
@Tag("no-rerun")
class RelayFailoverTest {
    private static final int BEFORE = 10_000;
    private static final int AFTER = 100;

    @Test
    void theNextNodeRoutesTheBacklogByTheEarlierBindings(@TempDir Path directory) throws Exception {
        try (var cluster = new ClusterProcesses(directory, 3)) {
            int first = cluster.start().awaitInSync();
            try (Connection connection = connect(cluster.node(first))) {
                Channel channel = connection.createChannel();
                channel.queueDeclare("copies", true, false, false, null);
                channel.queueDeclare("late", true, false, false, null);
                channel.queueDeclare("log", true, false, false, Map.of("x-queue-type", "stream"));
                channel.queueBind("copies", "amq.fanout", "");
                channel.queueBind("log", "amq.topic", "*.eu");
                channel.exchangeBind("amq.fanout", "amq.topic", "orders.#");
            }
            try (var producer =
                    new KafkaProducer<>(
                            Map.<String, Object>of("bootstrap.servers", cluster.kafkaBootstrap()),
                            new StringSerializer(),
                            new StringSerializer())) {
                produce(producer, 0, BEFORE);
                cluster.kill(first);

                try (Connection connection = connect(cluster.node(cluster.awaitActive()))) {
                    connection.createChannel().queueBind("late", "amq.fanout", "");
                    produce(producer, BEFORE, BEFORE + AFTER);

                    assertFirstArrivals(connection, "copies", Map.of(), 0);
                    assertFirstArrivals(connection, "log", Map.of("x-stream-offset", "first"), 0);
                    assertFirstArrivals(connection, "late", Map.of(), BEFORE);
                }
            }
        }
    }

    private static Connection connect(BrokerProcess node) throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }

    private static void produce(KafkaProducer<String, String> producer, int from, int to)
            throws Exception {
        List<Future<?>> acknowledgements = new ArrayList<>();
        for (int i = from; i < to; i++) {
            acknowledgements.add(
                    producer.send(new ProducerRecord<>("orders", "eu", Integer.toString(i))));
        }
        for (Future<?> acknowledgement : acknowledgements) {
            acknowledgement.get();
        }
    }

    /** A crash may repeat messages, but each must first arrive in its order. */
    private static void assertFirstArrivals(
            Connection connection, String queue, Map<String, Object> arguments, int from)
            throws Exception {
        var arrived = new LinkedBlockingQueue<Integer>();
        Channel channel = connection.createChannel();
        channel.basicQos(4 * BEFORE);
        channel.basicConsume(
                queue,
                false,
                arguments,
                (_, it) -> arrived.add(Integer.valueOf(new String(it.getBody(), UTF_8))),
                _ -> {});
        Set<Integer> distinct = new LinkedHashSet<>();
        while (!distinct.contains(BEFORE + AFTER - 1)) {
            Integer next = arrived.poll(30, TimeUnit.SECONDS);
            assertThat(next)
                    .as("the message of %s after %s others", queue, distinct.size())
                    .isNotNull();
            distinct.add(next);
        }
        assertThat(List.copyOf(distinct))
                .as(queue)
                .isEqualTo(IntStream.range(from, BEFORE + AFTER).boxed().toList());
    }
}
