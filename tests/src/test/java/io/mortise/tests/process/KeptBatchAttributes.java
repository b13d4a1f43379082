// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;

import org.apache.kafka.clients.producer.ProducerRecord;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A queue whose order across two exchanges depends on two batch attributes. Its first record had a
 * timestamp ahead of the broker's clock. The others were appended together, and are ordered by
 * their packed ranks. Since 0.6.0.
 */
final class KeptBatchAttributes implements KeptFeature {
    private static final String QUEUE = "ranked";
    private static final List<String> EXCHANGES = List.of("even", "odd");
    private static final Duration AHEAD = Duration.ofMinutes(10);

    /** More than the ranks that fit into a record's attributes. */
    private static final int COUNT = 200;

    private final BrokerProcess broker;
    private final FanoutQueues queues;

    KeptBatchAttributes(BrokerProcess broker) {
        this.broker = broker;
        this.queues = new FanoutQueues(broker);
    }

    @Override
    public void fill() throws Exception {
        try (Connection connection = broker.amqp();
                Channel channel = connection.createChannel()) {
            channel.confirmSelect();
            queues.declare(channel, QUEUE, Map.of(), EXCHANGES);
            try (var producer = new KafkaClients(broker).producer(Map.of())) {
                long timestamp = System.currentTimeMillis() + AHEAD.toMillis();
                producer.send(
                                new ProducerRecord<>(
                                        FanoutQueues.TOPIC_PREFIX + "even",
                                        0,
                                        timestamp,
                                        "key",
                                        "0"))
                        .get();
            }
            broker.suspend(); // The broker then reads all messages at once.
            try {
                for (int i = 1; i < COUNT; i++) {
                    channel.basicPublish(
                            EXCHANGES.get(i % 2),
                            "",
                            MessageProperties.PERSISTENT_BASIC,
                            Integer.toString(i).getBytes(UTF_8));
                }
            } finally {
                broker.resume();
            }
            channel.waitForConfirmsOrDie();
        }
    }

    @Override
    public void check() throws Exception {
        assertThat(queues.drain(QUEUE))
                .isEqualTo(IntStream.range(0, COUNT).mapToObj(Integer::toString).toList());
    }

    @Override
    public void checkAgain() throws Exception {
        assertThat(queues.drain(QUEUE)).isEmpty();
    }
}
