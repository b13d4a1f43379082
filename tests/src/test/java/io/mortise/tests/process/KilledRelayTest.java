// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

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

/**
 * A broker that is killed while it copies Kafka's records from {@code amq.topic} to an exchange.
 */
@Tag("system")
@Tag("no-rerun")
class KilledRelayTest {
    private static final int RECORDS = 3_000;

    @Test
    void everyAcknowledgedRecordFirstArrivesInOrder(@TempDir Path directory) throws Exception {
        try (BrokerProcess broker = new BrokerProcess(directory)) {
            broker.start();
            try (Connection connection = broker.amqp()) {
                Channel channel = connection.createChannel();
                channel.queueDeclare("copies", true, false, false, null);
                channel.queueBind("copies", "amq.fanout", "");
                channel.exchangeBind("amq.fanout", "amq.topic", "orders.#");
            }
            produceAndKill(broker);
            broker.start();

            assertThat(firstArrivals(broker))
                    .isEqualTo(IntStream.range(0, RECORDS).boxed().toList());
            assertThat(broker.stop()).as(broker.log()).isZero();
        }
    }

    private static void produceAndKill(BrokerProcess broker) throws Exception {
        try (var producer =
                new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", broker.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            List<Future<?>> acknowledgements = new ArrayList<>();
            for (int i = 0; i < RECORDS; i++) {
                acknowledgements.add(
                        producer.send(new ProducerRecord<>("orders", "eu", Integer.toString(i))));
            }
            for (Future<?> acknowledgement : acknowledgements) {
                acknowledgement.get();
            }
            broker.kill();
        }
    }

    private static List<Integer> firstArrivals(BrokerProcess broker) throws Exception {
        var arrived = new LinkedBlockingQueue<Integer>();
        Set<Integer> distinct = new LinkedHashSet<>();
        try (Connection connection = broker.amqp()) {
            connection
                    .createChannel()
                    .basicConsume(
                            "copies",
                            true,
                            (_, it) ->
                                    arrived.add(Integer.valueOf(new String(it.getBody(), UTF_8))),
                            _ -> {});
            while (distinct.size() < RECORDS) {
                Integer next = arrived.poll(30, TimeUnit.SECONDS);
                assertThat(next).as("the message after %s others", distinct.size()).isNotNull();
                distinct.add(next);
            }
        }
        return List.copyOf(distinct);
    }
}
