// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;

import io.mortise.spi.testing.Seeds;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A broker killed while messages are rejected, expire and are too many for their queues, whose dead
 * letters go to {@code letters}. Each message is a number.
 */
@Tag("system")
@Tag("no-rerun")
class KilledDeadLettersTest {
    private static final int ROUNDS = Boolean.getBoolean("mortise.deep") ? 20 : 1;
    private static final int CONFIRMED = 2_000;

    /** Before the name of a queue: the last message of a round in it. */
    private static final String END = "end of ";

    /** What becomes of messages in each queue. */
    private static final Map<String, Map<String, Object>> QUEUES =
            Map.of(
                    "judged", Map.of(),
                    "brief", Map.of("x-message-ttl", 30),
                    "narrow", Map.of("x-max-length", 20));

    private final Set<Integer> confirmed = new ConcurrentSkipListSet<>();
    private final Set<Integer> acknowledged = new ConcurrentSkipListSet<>();

    /** Their acknowledgement was under way when the broker died. */
    private final Set<Integer> doubtful = new ConcurrentSkipListSet<>();

    private final Set<String> reasons = new HashSet<>();
    private final Random random = new Random(Seeds.choose(getClass()));

    @Test
    void everyMessageIsInItsQueueOrADeadLetter(@TempDir Path directory) throws Exception {
        try (BrokerProcess broker = new BrokerProcess(directory)) {
            for (int round = 1; round <= ROUNDS; round++) {
                int most = confirmed.size() + CONFIRMED;
                broker.start();
                Thread killer = Thread.ofVirtual().start(() -> kill(broker, most));
                publish(broker, round * 1_000_000);
                killer.join();
                broker.start();
                Set<Integer> found = drain(broker);
                assertThat(found).doesNotContainAnyElementsOf(acknowledged);
                acknowledged.addAll(found);
                Set<Integer> lost = new TreeSet<>(confirmed);
                lost.removeAll(acknowledged);
                lost.removeAll(doubtful);
                assertThat(lost).isEmpty();
                assertThat(broker.stop()).as(broker.log()).isZero();
            }
        }
        assertThat(reasons).containsExactlyInAnyOrder("rejected", "expired", "maxlen");
    }

    private void kill(BrokerProcess broker, int most) {
        try {
            while (confirmed.size() < most) {
                TimeUnit.MILLISECONDS.sleep(5);
            }
            TimeUnit.MILLISECONDS.sleep(random.nextInt(50));
            broker.kill();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Publishes to all queues in turn, and judges, until the broker is gone. */
    private void publish(BrokerProcess broker, int first) throws Exception {
        Connection connection = broker.amqp();
        Channel channel = connection.createChannel();
        channel.exchangeDeclare("dead", "fanout", true);
        channel.queueDeclare("letters", true, false, false, null);
        channel.queueBind("letters", "dead", "");
        for (String queue : QUEUES.keySet()) {
            Map<String, Object> arguments = new HashMap<>(QUEUES.get(queue));
            arguments.put("x-dead-letter-exchange", "dead");
            channel.queueDeclare(queue, true, false, false, arguments);
        }
        judge(connection.createChannel());
        List<String> queues = List.copyOf(QUEUES.keySet());
        NumberedMessages.publish(
                channel,
                first,
                confirmed,
                (i, body) -> channel.basicPublish("", queues.get(i % queues.size()), null, body));
    }

    /** Rejects every other message and acknowledges the rest; a commit says what is settled. */
    private void judge(Channel channel) throws IOException {
        channel.basicQos(50);
        channel.txSelect();
        List<Integer> taken = new ArrayList<>();
        boolean[] reject = new boolean[1];
        channel.basicConsume(
                "judged",
                false,
                (_, delivery) -> {
                    long tag = delivery.getEnvelope().getDeliveryTag();
                    reject[0] ^= true;
                    if (reject[0]) {
                        channel.basicReject(tag, false);
                        return;
                    }
                    int number = Integer.parseInt(text(delivery.getBody()));
                    doubtful.add(number);
                    taken.add(number);
                    channel.basicAck(tag, false);
                    if (taken.size() == 10) {
                        channel.txCommit();
                        acknowledged.addAll(taken);
                        taken.clear();
                    }
                },
                _ -> {});
    }

    /** Takes all that is in the queues, and then all letters that came before those of the ends. */
    private Set<Integer> drain(BrokerProcess broker) throws Exception {
        Set<Integer> found = new TreeSet<>();
        try (Connection connection = broker.amqp()) {
            Channel channel = connection.createChannel();
            for (String queue : QUEUES.keySet()) {
                channel.basicPublish("", queue, null, (END + queue).getBytes(UTF_8));
            }
            empty(channel, "judged", found);
            empty(channel, "narrow", found);
            BlockingQueue<Delivery> letters = new LinkedBlockingQueue<>();
            channel.basicConsume("letters", false, (_, it) -> letters.add(it), _ -> {});
            Set<String> ends = new HashSet<>();
            while (ends.size() < QUEUES.size() || !letters.isEmpty()) {
                Delivery letter = letters.poll(20, TimeUnit.SECONDS);
                assertThat(letter).as("after the letters of %s", ends).isNotNull();
                Map<String, Object> headers = letter.getProperties().getHeaders();
                reasons.add(String.valueOf(headers.get("x-first-death-reason")));
                String text = text(letter.getBody());
                if (text.startsWith(END)) {
                    ends.add(text);
                } else {
                    found.add(Integer.valueOf(text));
                }
                channel.basicAck(letter.getEnvelope().getDeliveryTag(), false);
            }
        }
        return found;
    }

    /** Acknowledges everything before the end, which becomes a dead letter. */
    private static void empty(Channel channel, String queue, Set<Integer> found) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (true) {
            GetResponse next = channel.basicGet(queue, false);
            if (next == null) {
                assertThat(System.nanoTime()).as(queue).isLessThan(deadline);
                TimeUnit.MILLISECONDS.sleep(5);
                continue;
            }
            long tag = next.getEnvelope().getDeliveryTag();
            if (text(next.getBody()).startsWith(END)) {
                channel.basicReject(tag, false);
                return;
            }
            found.add(Integer.valueOf(text(next.getBody())));
            channel.basicAck(tag, false);
        }
    }

    private static String text(byte[] body) {
        return new String(body, UTF_8);
    }
}
