// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What queues need against what retention wants. */
@Tag("no-rerun")
class StragglersTest {
    private static final long TIDY_MILLIS = 10_000;

    private final QueueWorld world = new QueueWorld();
    private final MemoryPartition log = world.topics.add("t", 1).partitions().getFirst();

    private void publish(int from, int to) {
        for (int i = from; i < to; i++) {
            world.published("t/a", "" + i);
        }
    }

    private void retain(MemoryPartition partition) {
        partition.retain(partition.highWatermark());
        world.run(3_000);
        partition.retain(partition.highWatermark());
    }

    @Test
    void retentionWaitsForABacklog() {
        Queue queue = world.declare("q", "t/#");
        publish(0, 70);
        world.run(TIDY_MILLIS);
        retain(log);
        assertThat(log.logStartOffset()).isZero();
        TestConsumer consumer = new TestConsumer(world, queue, 100);
        world.run(10);
        assertThat(consumer.got).hasSize(70);
        consumer.consumer.acknowledgeUpTo(Long.MAX_VALUE);
        world.run(2 * TIDY_MILLIS);
        retain(log);
        assertThat(log.logStartOffset()).isEqualTo(70);
    }

    /** Elsewhere they would lose their places among others of their keys. */
    @Test
    void retentionWaitsForAQueueThatKeepsTheOrderOfKeys() {
        QueueOptions ordered = QueueOptions.DEFAULT.withOrderedByKey(true);
        Queue queue = world.declare("q", true, ordered, "t/#");
        publish(0, 70);
        TestConsumer consumer = new TestConsumer(world, queue, 100);
        world.run(10);
        for (int i = 1; i < 70; i++) {
            consumer.consumer.acknowledge(consumer.tag("" + i));
        }
        world.run(TIDY_MILLIS);
        retain(log);
        assertThat(log.logStartOffset()).isZero();
        consumer.consumer.acknowledge(consumer.tag("0"));
        world.run(2 * TIDY_MILLIS);
        retain(log);
        assertThat(log.logStartOffset()).isEqualTo(70);
    }

    @Test
    void whatIsLeftBehindIsKeptElsewhere() {
        Queue queue = world.declare("q", true, QueueOptions.DEFAULT.withKeepsDead(true), "t/#");
        publish(0, 100);
        TestConsumer consumer = new TestConsumer(world, queue, 100);
        world.run(10);
        consumer.consumer.release(consumer.tag("0"));
        consumer.consumer.reject(consumer.tag("1"));
        world.run(10);
        for (int i = 3; i < 100; i++) {
            consumer.consumer.acknowledge(consumer.tag("" + i));
        }
        world.run(TIDY_MILLIS);
        retain(log);
        assertThat(log.logStartOffset()).isEqualTo(100);
        assertThat(world.counts(queue).inFlight()).isEqualTo(2);
        consumer.consumer.acknowledge(consumer.tag("0"));
        world.await(consumer.consumer.settled());
        MemoryPartition stragglers =
                world.topics.named(TopicNames.STRAGGLERS).partitions().getFirst();
        retain(stragglers); // and once more
        assertThat(stragglers.logStartOffset()).isEqualTo(3);
        world.crash();
        TestConsumer next = new TestConsumer(world, world.find("q"), 10);
        TestConsumer undertaker = TestConsumer.ofDead(world, world.find("q"));
        world.run(10);
        assertThat(next.got)
                .singleElement()
                .satisfies(
                        it -> {
                            assertThat(it.payload()).isEqualTo("2");
                            assertThat(it.address()).isEqualTo("t/a");
                            assertThat(it.redelivered()).isTrue();
                        });
        assertThat(undertaker.deaths()).containsExactly("1 REJECTED");
    }

    @Test
    void nothingWaitsForWhatWasDeletedOnPurpose() {
        Queue queue = world.declare("q", "t/#");
        publish(0, 10);
        TestConsumer consumer = new TestConsumer(world, queue, 100);
        world.run(10);
        log.advanceStart(5, world.loop, refusal -> {});
        for (int i = 1; i < 9; i++) {
            consumer.consumer.acknowledge(consumer.tag("" + i));
        }
        world.run(TIDY_MILLIS);
        retain(log);
        assertThat(log.logStartOffset()).isEqualTo(10);
        consumer.consumer.acknowledge(consumer.tag("0"));
        consumer.consumer.release(consumer.tag("9"));
        world.run(10);
        assertThat(consumer.payloads()).endsWith("9", "9");
        assertThat(world.counts(queue).inFlight()).isEqualTo(1);
    }
}
