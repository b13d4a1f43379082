// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A broker killed while RabbitMQ's client publishes with confirms. */
@Tag("system")
@Tag("no-rerun")
class KilledQueuesTest {
    private static final int ROUNDS = Boolean.getBoolean("mortise.deep") ? 50 : 2;

    @Test
    void nothingConfirmedIsLostAndNothingAcknowledgedReturns(@TempDir Path directory)
            throws Exception {
        Set<Integer> acknowledged = new TreeSet<>();
        Set<Integer> confirmed = new ConcurrentSkipListSet<>();
        try (BrokerProcess broker = new BrokerProcess(directory)) {
            for (int round = 0; round < ROUNDS; round++) {
                broker.start();
                int first = round * 1_000_000;
                Thread killer = Thread.ofVirtual().start(() -> kill(broker, confirmed, first));
                publish(broker, first, confirmed);
                killer.join();
                broker.start();
                drain(broker, confirmed, acknowledged);
                assertThat(acknowledged).containsAll(confirmed);
                assertThat(broker.stop()).as(broker.log()).isZero();
            }
        }
        assertThat(confirmed).hasSizeGreaterThanOrEqualTo(200 * ROUNDS);
    }

    private static void kill(BrokerProcess broker, Set<Integer> confirmed, int first) {
        try {
            while (confirmed.stream().filter(it -> it >= first).count() < 200) {
                TimeUnit.MILLISECONDS.sleep(5);
            }
            broker.kill();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Publishes until the broker is gone. */
    private static void publish(BrokerProcess broker, int first, Set<Integer> confirmed)
            throws Exception {
        Connection connection = broker.amqp();
        Channel channel = connection.createChannel();
        channel.queueDeclare("kept", true, false, false, null);
        channel.exchangeDeclare("in", "fanout", true);
        channel.queueBind("kept", "in", "");
        NumberedMessages.publish(
                channel, first, confirmed, (_, body) -> channel.basicPublish("in", "", null, body));
    }

    /** Takes all there is; no one of it may have been acknowledged before. */
    private static void drain(BrokerProcess broker, Set<Integer> confirmed, Set<Integer> before)
            throws Exception {
        try (Connection connection = broker.amqp()) {
            Channel channel = connection.createChannel();
            BlockingQueue<Delivery> got = new LinkedBlockingQueue<>();
            channel.basicConsume("kept", false, (_, delivery) -> got.add(delivery), _ -> {});
            while (!before.containsAll(confirmed) || !got.isEmpty()) {
                Delivery next = got.poll(10, TimeUnit.SECONDS);
                assertThat(next).as("%d of %d", before.size(), confirmed.size()).isNotNull();
                int number = Integer.parseInt(new String(next.getBody(), UTF_8));
                assertThat(before.add(number)).as("%d came again", number).isTrue();
                channel.basicAck(next.getEnvelope().getDeliveryTag(), false);
            }
            assertThat(channel.messageCount("kept")).isZero();
        }
    }
}
