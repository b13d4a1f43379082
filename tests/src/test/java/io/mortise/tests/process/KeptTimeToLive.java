// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.spi.testing.Await;

import org.apache.kafka.clients.producer.ProducerRecord;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A queued message with a timestamp of 1970. It would have expired without the stored start of its
 * time to live. Since 0.6.0.
 */
final class KeptTimeToLive implements KeptFeature {
    private static final String NAME = "perishable";
    private static final String TOPIC = FanoutQueues.TOPIC_PREFIX + NAME;
    private static final long TTL_MILLIS = Duration.ofDays(3_650).toMillis();

    private final BrokerProcess broker;
    private final FanoutQueues queues;

    KeptTimeToLive(BrokerProcess broker) {
        this.broker = broker;
        this.queues = new FanoutQueues(broker);
    }

    /** The value of the message is the time at which it expires. */
    @Override
    public void fill() throws Exception {
        try (Connection connection = broker.amqp();
                Channel channel = connection.createChannel();
                var producer = new KafkaClients(broker).producer(Map.of())) {
            queues.declare(channel, NAME, Map.of("x-message-ttl", TTL_MILLIS), List.of(NAME));
            String expiry = Long.toString(System.currentTimeMillis() + TTL_MILLIS);
            producer.send(new ProducerRecord<>(TOPIC, 0, 1L, "key", expiry)).get();
            Await.until("the message in its queue", () -> messageCount(channel) == 1);
        }
    }

    private static long messageCount(Channel channel) {
        try {
            return channel.messageCount(NAME);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void check() throws Exception {
        String expiry = new KafkaClients(broker).committed(TOPIC).getFirst();
        boolean alive = System.currentTimeMillis() < Long.parseLong(expiry);
        assertThat(queues.drain(NAME)).isEqualTo(alive ? List.of(expiry) : List.of());
    }

    @Override
    public void checkAgain() throws Exception {
        assertThat(queues.drain(NAME)).isEmpty();
    }
}
