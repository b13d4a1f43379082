// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * A broker killed in the middle of a replay: every dead letter is back, or still waits, or both.
 */
@Tag("deep")
@Timeout(600)
@Tag("no-rerun")
class KilledReplayTest {
    private static final int LETTERS = 30_000;

    @Test
    void noLetterIsLost(@TempDir Path directory) throws Exception {
        try (BrokerProcess broker = new BrokerProcess(directory).start()) {
            Connection doomed = broker.amqp();
            Channel channel = doomed.createChannel();
            makeLetters(channel);

            FutureTask<String> replay =
                    new FutureTask<>(() -> broker.command("queue", "replay", "dead"));
            Thread.ofVirtual().start(replay);
            while (channel.messageCount("work") < LETTERS / 10) {
                assertThat(replay.isDone() && channel.messageCount("work") == 0)
                        .as("the replay failed")
                        .isFalse();
            }
            broker.kill();
            doomed.abort();
            broker.start();

            try (Connection connection = broker.amqp()) {
                Channel again = connection.createChannel();
                assertThat(again.messageCount("dead")).as("it was killed in time").isPositive();
                broker.command("queue", "replay", "dead");
                assertThat(again.messageCount("dead")).isZero();
                assertThat(takeAll(again)).hasSize(LETTERS);
            }
        }
    }

    private static void makeLetters(Channel channel) throws Exception {
        channel.queueDeclare("dead", true, false, false, null);
        channel.queueDeclare(
                "work",
                true,
                false,
                false,
                Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "dead"));
        var expiring = new AMQP.BasicProperties.Builder().expiration("0").build();
        for (int i = 0; i < LETTERS; i++) {
            channel.basicPublish("", "work", expiring, Integer.toString(i).getBytes(UTF_8));
        }
        while (channel.messageCount("dead") < LETTERS) {
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }

    private static Set<String> takeAll(Channel channel) throws Exception {
        Set<String> bodies = ConcurrentHashMap.newKeySet();
        var left = new CountDownLatch((int) channel.messageCount("work"));
        channel.basicConsume(
                "work",
                true,
                (_, delivery) -> {
                    bodies.add(new String(delivery.getBody(), UTF_8));
                    left.countDown();
                },
                _ -> {});
        left.await();
        return bodies;
    }
}
