// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueOptions.Overflow;
import io.mortise.spi.record.Header;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** A queue is first in, first out, whichever partitions its messages are in. */
@Tag("no-rerun")
class QueueOrderTest {
    private static final QueueOptions KEEPS_DEAD = QueueOptions.DEFAULT.withKeepsDead(true);

    private final QueueWorld world = new QueueWorld();
    private final Random random = new Random(1);
    private final List<MemoryPartition> logs = new ArrayList<>();

    QueueOrderTest() {
        logs.addAll(world.topics.add("a", 4).partitions());
        logs.addAll(world.topics.add("b", 1).partitions());
        for (MemoryPartition log : logs) {
            log.forceNanos = random.nextInt(100_000, 5_000_000);
            log.readNanos = random.nextInt(100_000, 5_000_000);
        }
    }

    private Queue declare(QueueOptions options) {
        return world.declare("q", true, options, "a/#", "b/#");
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    private void publish(int from, int to, Header... headers) {
        for (String payload : numbers(from, to)) {
            world.publish(
                    (random.nextInt(3) == 0 ? "b/" : "a/") + random.nextInt(20),
                    payload,
                    List.of(headers),
                    _ -> {});
            if (random.nextInt(10) == 0) {
                world.run(1);
            }
        }
        world.run(50);
    }

    private void evict() {
        logs.forEach(log -> log.cold = true);
    }

    private List<String> drain(Queue queue) {
        var consumer = new TestConsumer(world, queue, 7);
        for (int before = -1; before < consumer.got.size(); ) {
            before = consumer.got.size();
            consumer.consumer.acknowledgeUpTo(Long.MAX_VALUE);
            world.run(300);
        }
        return consumer.payloads();
    }

    @Test
    void liveMessagesWaitForEarlierOnesOnASlowerDisk() {
        var consumer = new TestConsumer(world, declare(QueueOptions.DEFAULT), 1_000);
        publish(0, 500);
        assertThat(consumer.payloads()).isEqualTo(numbers(0, 500));
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 200})
    void aQueueOfAStalledPartitionDelaysNoOtherQueue(long ttl) {
        var ofBoth =
                new TestConsumer(world, declare(QueueOptions.DEFAULT.withMessageTtl(ttl)), 1_000);
        // Enough queues that one shares the other's executor.
        List<TestConsumer> ofHealthy =
                numbers(0, 20).stream()
                        .map(it -> new TestConsumer(world, world.declare(it, "a/#"), 1_000))
                        .toList();
        logs.getLast().forceNanos = TimeUnit.SECONDS.toNanos(5);

        for (int i = 0; i < 20; i += 2) {
            world.publish("b/x", String.valueOf(i), _ -> {});
            world.publish("a/" + i, String.valueOf(i + 1), _ -> {});
            world.run(300);
            int count = i / 2 + 1;
            assertThat(ofHealthy).allSatisfy(it -> assertThat(it.got).hasSize(count));
        }
        assertThat(ofBoth.payloads()).isEmpty();

        world.run(20_000);
        assertThat(ofBoth.payloads()).isEqualTo(numbers(0, 20));
    }

    @Test
    void aLengthLimitDropsInOrderWhilePartitionsStallOrReadSlowly() {
        Queue queue = declare(KEEPS_DEAD.withLimits(20, -1, Overflow.DROP_HEAD));
        TestConsumer dead = TestConsumer.ofDead(world, queue);

        for (int i = 0; i < 600; i += 60) {
            for (MemoryPartition log : logs) {
                log.forceNanos = random.nextInt(4) == 0 ? 400_000_000 : 1_000_000;
                log.readNanos = random.nextInt(1_000_000, 250_000_000);
                log.cold = random.nextBoolean();
            }
            publish(i, i + 60);
            world.run(500);
        }
        for (int i = 0; i < 100; i++) {
            dead.consumer.acknowledgeUpTo(Long.MAX_VALUE);
            world.run(1_000);
        }

        assertThat(dead.payloads()).isEqualTo(numbers(0, 580));
    }

    @Test
    void theOrderHoldsWhilePartitionsStallInTurn() {
        var consumer = new TestConsumer(world, declare(QueueOptions.DEFAULT), 10_000);

        for (int i = 0; i < 2_000; i += 20) {
            logs.forEach(log -> log.forceNanos = random.nextInt(8) == 0 ? 400_000_000 : 1_000_000);
            publish(i, i + 20);
            world.run(random.nextInt(200));
        }
        world.run(2_000);

        assertThat(consumer.payloads()).isEqualTo(numbers(0, 2_000));
    }

    @Test
    void aBacklogKeepsItsOrderAcrossACrash() {
        declare(QueueOptions.DEFAULT);
        publish(0, 200);
        world.crash();
        evict();
        publish(200, 300);
        assertThat(drain(world.find("q"))).isEqualTo(numbers(0, 300));
    }

    @Test
    void returnedMessagesTakeTheirOldPlaces() {
        Queue queue = declare(QueueOptions.DEFAULT);
        var first = new TestConsumer(world, queue, 30);
        publish(0, 100);
        first.consumer.close();
        assertThat(drain(queue)).isEqualTo(numbers(0, 100));
    }

    @Test
    void eachPriorityKeepsItsOrder() {
        Queue queue = declare(QueueOptions.DEFAULT.withMaxPriority(5));
        publish(40, 70);
        publish(0, 40, QueueWorld.priority(3));
        publish(70, 100);
        assertThat(drain(queue)).isEqualTo(numbers(0, 100));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLengthLimitDropsTheOldest(boolean setLater) {
        QueueOptions limited = KEEPS_DEAD.withLimits(20, -1, Overflow.DROP_HEAD);
        Queue queue = declare(setLater ? KEEPS_DEAD : limited);
        TestConsumer dead = TestConsumer.ofDead(world, queue);
        publish(0, 90);
        evict();
        world.await(queue.change(limited, world.loop));
        publish(90, 100);
        world.run(1_000);
        assertThat(dead.payloads()).isEqualTo(numbers(0, 80));
        assertThat(drain(queue)).isEqualTo(numbers(80, 100));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLengthLimitDropsTheOldestOfTheHighestPriority(boolean setLater) {
        QueueOptions unlimited = KEEPS_DEAD.withMaxPriority(5);
        QueueOptions limited = unlimited.withLimits(50, -1, Overflow.DROP_HEAD);
        Queue queue = declare(setLater ? unlimited : limited);
        TestConsumer dead = TestConsumer.ofDead(world, queue);
        publish(0, 40, QueueWorld.priority(3));
        publish(40, 90);
        evict();
        world.await(queue.change(limited, world.loop));
        publish(90, 100, QueueWorld.priority(5));
        world.run(1_000);
        assertThat(drain(queue)).isEqualTo(numbers(40, 90));
        assertThat(dead.payloads()).hasSize(50).containsAll(numbers(90, 100));
    }

    @Test
    void messagesExpireInOrder() {
        TestConsumer dead = TestConsumer.ofDead(world, declare(KEEPS_DEAD.withMessageTtl(500)));
        publish(0, 100);
        evict();
        world.run(2_000);
        assertThat(dead.payloads()).isEqualTo(numbers(0, 100));
    }

    @Test
    void messagesThatRetentionHasMovedKeepTheirOrder() {
        declare(QueueOptions.DEFAULT);
        publish(0, 60);
        for (int i = 0; i < 3; i++) {
            world.run(10_000);
            logs.forEach(log -> log.retain(log.highWatermark()));
        }
        assertThat(logs).allMatch(log -> log.logStartOffset() == log.highWatermark());
        publish(60, 80);
        world.crash();
        assertThat(drain(world.find("q"))).isEqualTo(numbers(0, 80));
    }

    @Test
    void aShortReadFailureDoesNotReorder() {
        Queue queue = declare(QueueOptions.DEFAULT);
        publish(0, 50);
        evict();
        world.topics.failReads(2);
        var consumer = new TestConsumer(world, queue, 100);
        world.run(3_000);
        assertThat(consumer.payloads()).isEqualTo(numbers(0, 50));
    }

    @Test
    void rejectedMessagesLeaveInTheOrderOfTheirRejection() {
        Queue queue = declare(KEEPS_DEAD);
        var consumer = new TestConsumer(world, queue, 100);
        publish(0, 50);
        evict();
        List<String> rejected = new ArrayList<>(numbers(0, 50));
        Collections.shuffle(rejected, random);
        rejected.forEach(it -> consumer.consumer.reject(consumer.tag(it)));
        TestConsumer dead = TestConsumer.ofDead(world, queue);
        world.run(1_000);
        assertThat(dead.payloads()).isEqualTo(rejected);
    }
}
