// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import static io.mortise.kernel.queue.QueueWorld.priority;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueOptions.Overflow;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("no-rerun")
class QueueLimitsTest {
    private static final QueueOptions KEEPS = QueueOptions.DEFAULT.withKeepsDead(true);

    private final QueueWorld world = new QueueWorld();

    private Queue queue(int partitions, QueueOptions options) {
        world.topics.add("t", partitions);
        return world.declare("q", true, options, "t/#");
    }

    @Test
    void theOldestGoesWhicheverPartitionItIsIn() {
        Queue queue = queue(3, KEEPS.withLimits(3, -1, Overflow.DROP_HEAD));
        for (int i = 1; i <= 9; i++) {
            world.published("t/" + i, "" + i);
        }
        assertThat(world.counts(queue).ready()).isEqualTo(3);
        world.await(queue.addFilter(new AddressFilter("t/+"), world.loop));
        world.crash();
        Queue again = world.find("q");
        world.published("t/1", "10");
        TestConsumer consumer = new TestConsumer(world, again, 10);
        world.run(10);
        assertThat(consumer.payloads()).containsExactlyInAnyOrder("8", "9", "10");
        assertThat(world.counts(again).dead()).isEqualTo(7);
    }

    @Test
    void bytesAreLimitedToo() {
        Queue queue = queue(1, KEEPS.withLimits(-1, 10, Overflow.DROP_HEAD));
        world.published("t/a", "1234", "5678", "90");
        assertThat(world.counts(queue).readyBytes()).isEqualTo(10);
        world.published("t/a", "x");
        assertThat(world.counts(queue).readyBytes()).isEqualTo(7);
        TestConsumer consumer = new TestConsumer(world, queue, 1);
        world.run(10);
        assertThat(consumer.payloads()).containsExactly("5678");
        assertThat(world.counts(queue).readyBytes()).isEqualTo(3);
        consumer.consumer.close();
        assertThat(world.counts(queue).readyBytes()).isEqualTo(7);
    }

    @Test
    void howMuchCameIsCountedWithoutLimits() {
        Queue queue = queue(2, QueueOptions.DEFAULT);
        world.published("t/a", "1234", "56");
        assertThat(world.counts(queue).arrived()).isEqualTo(2);
        assertThat(world.counts(queue).meanBytes()).isEqualTo(3);
        world.crash();
        assertThat(world.counts(world.find("q")).meanBytes()).isEqualTo(3);
    }

    @Test
    void aFullQueueAsksPublishersToBeRefused() {
        Queue queue = queue(1, QueueOptions.DEFAULT.withLimits(2, -1, Overflow.REFUSE));
        world.published("t/a", "1");
        world.counts(queue);
        assertThat(queue.accepts()).isTrue();
        world.published("t/a", "2", "3");
        world.counts(queue);
        assertThat(queue.accepts()).isFalse();
        TestConsumer consumer = new TestConsumer(world, queue, 10);
        world.run(10);
        assertThat(consumer.payloads()).containsExactly("1", "2", "3");
        assertThat(queue.accepts()).isTrue();
        world.await(
                queue.change(QueueOptions.DEFAULT.withLimits(0, -1, Overflow.REFUSE), world.loop));
        assertThat(queue.accepts()).isFalse();
    }

    @Test
    void aNewLimitHoldsForWhatIsThere() {
        Queue queue = queue(1, KEEPS);
        world.published("t/a", "1", "2", "3");
        world.counts(queue);
        world.await(queue.change(KEEPS.withLimits(1, -1, Overflow.DROP_HEAD), world.loop));
        TestConsumer consumer = new TestConsumer(world, queue, 10);
        world.run(10);
        assertThat(consumer.payloads()).containsExactly("3");
    }

    @Test
    void aNewLimitOfBytesCountsWhatIsThere() {
        Queue queue = queue(1, KEEPS);
        world.published("t/a", "1234", "5678", "90");
        world.counts(queue);
        world.await(queue.change(KEEPS.withLimits(-1, 7, Overflow.DROP_HEAD), world.loop));
        world.run(10);
        assertThat(world.counts(queue).readyBytes()).isEqualTo(6);
        assertThat(world.counts(queue).ready()).isEqualTo(2);
    }

    @Test
    void theHighestPriorityGoesFirst() {
        Queue queue = queue(3, QueueOptions.DEFAULT.withMaxPriority(5));
        for (int i = 0; i < 9; i++) {
            world.publishedWith("t/" + i, i % 3 + "", priority(i % 3 * 4));
        }
        world.published("t/a", "0");
        world.await(queue.addFilter(new AddressFilter("t/+"), world.loop));
        TestConsumer consumer = new TestConsumer(world, queue, 1);
        world.run(10);
        assertThat(consumer.payloads()).containsExactly("2");
        world.crash();
        TestConsumer next = new TestConsumer(world, world.find("q"), 1);
        for (int i = 0; i < 10; i++) {
            world.run(10);
            next.consumer.acknowledgeUpTo(Long.MAX_VALUE);
        }
        assertThat(next.payloads())
                .containsExactly("2", "2", "2", "1", "1", "1", "0", "0", "0", "0");
    }

    @Test
    void aReleasedMessageKeepsItsPriority() {
        Queue queue = queue(1, QueueOptions.DEFAULT.withMaxPriority(5));
        world.publishedWith("t/a", "high", priority(3));
        TestConsumer consumer = new TestConsumer(world, queue, 1);
        world.run(10);
        world.published("t/a", "low");
        world.publishedWith("t/a", "higher", priority(200));
        consumer.consumer.release(consumer.tag("high"));
        for (int i = 0; i < 3; i++) {
            world.run(10);
            consumer.consumer.acknowledgeUpTo(Long.MAX_VALUE);
        }
        assertThat(consumer.payloads()).containsExactly("high", "higher", "high", "low");
    }

    @Test
    void countsSinceWhenTheFirstWaits() {
        Queue queue = queue(1, QueueOptions.DEFAULT);
        assertThat(world.counts(queue).oldestMillis()).isEqualTo(-1);
        world.published("t/a", "1");
        long first = world.clock.wallMillis();
        world.run(1_000);
        world.published("t/a", "2");
        assertThat(world.counts(queue).oldestMillis()).isBetween(first - 10, first);
        TestConsumer consumer = new TestConsumer(world, queue, 1);
        world.run(10);
        assertThat(world.counts(queue).oldestMillis()).isBetween(first + 990, first + 1_010);
        assertThat(consumer.payloads()).containsExactly("1");
        world.crash();
        assertThat(world.counts(world.find("q")).oldestMillis()).isBetween(first - 10, first);
    }
}
