// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Messages that a consumer leaves to the other consumers. */
class ExcludedMessagesTest {
    private final QueueWorld world = new QueueWorld();
    private final MemoryPartition log = world.topics.add("t", 1).partitions().getFirst();
    private final Queue queue =
            world.declare("q", true, QueueOptions.DEFAULT.withDeliveryLimit(1), "t/#");

    private TestConsumer consume(int prefetch, @Nullable String selector) {
        var spec = new ConsumerSpec(world.loop, prefetch, 0, true);
        var consumer = new TestConsumer(queue, spec, _ -> true, selector);
        world.run(10);
        return consumer;
    }

    private void exclude(TestConsumer consumer, String payload, boolean failed) {
        assertThat(consumer.consumer.exclude(consumer.tag(payload), failed)).isTrue();
        world.await(consumer.consumer.caughtUp());
    }

    @Test
    void theConsumerContinuesWhileTheMessageWaitsForAFullOne() {
        world.publishedNumbers("t/a", 0, 3);
        TestConsumer full = consume(1, null);
        TestConsumer excluding = consume(1, null);
        exclude(excluding, "1", false);
        excluding.consumer.prefetch(10);
        world.publishedNumbers("t/a", 3, 4);
        assertThat(excluding.payloads()).containsExactly("1", "2", "3");

        full.consumer.acknowledge(full.tag("0"));
        world.run(10);
        assertThat(full.payloads()).containsExactly("0", "1");
        assertThat(full.got.getLast().returns()).isZero();

        full.consumer.close();
        world.run(10);
        assertThat(excluding.payloads()).containsExactly("1", "2", "3");
        assertThat(consume(10, null).payloads()).containsExactly("1");
    }

    @Test
    void theSelectorStillAppliesAndItsOtherConsumersGetTheMessage() {
        world.publishedNumbers("t/a", 0, 3);
        TestConsumer excluding = consume(1, "n <> 1");
        exclude(excluding, "0", false);
        assertThat(excluding.payloads()).containsExactly("0", "2");
        assertThat(consume(10, "n <> 1").payloads()).containsExactly("0");
    }

    @Test
    void failedAttemptsReachTheDeliveryLimit() {
        world.published("t/a", "poison");
        exclude(consume(1, null), "poison", true);
        TestConsumer second = consume(1, null);
        assertThat(second.got.getFirst().returns()).isOne();
        exclude(second, "poison", true);
        assertThat(world.counts(queue).ready()).isZero();
        assertThat(world.metrics.count("mortise_queue_dropped_messages_total")).isOne();
    }

    @Test
    void anExclusionFollowsAMessageThatIsCopiedForRetention() {
        world.publishedNumbers("t/a", 0, 100);
        TestConsumer excluding = consume(100, null);
        exclude(excluding, "0", false);
        excluding.consumer.acknowledgeUpTo(Long.MAX_VALUE);
        world.run(10_000);
        log.retain(log.highWatermark());
        world.run(3_000);
        log.retain(log.highWatermark());
        assertThat(log.logStartOffset()).isEqualTo(100);

        world.publishedNumbers("t/a", 100, 101);
        assertThat(excluding.payloads()).hasSize(101).endsWith("99", "100");
        assertThat(consume(10, null).payloads()).containsExactly("0");
    }

    @Test
    void onlyMessagesThatAreStillQueuedCountTowardsTheLimit() {
        world.publishedNumbers("t/a", 0, 10_002);
        TestConsumer excluding = consume(20_000, null);
        world.await(excluding.consumer.caughtUp());
        assertThat(excluding.got.stream().filter(it -> excluding.consumer.exclude(it.tag(), false)))
                .hasSize(10_000);
        world.run(10);

        TestConsumer other = consume(1, null);
        other.consumer.cancel();
        other.consumer.acknowledge(other.tag("0"));
        world.run(10);
        exclude(excluding, "10000", false);
        assertThat(excluding.consumer.exclude(excluding.tag("10001"), false)).isFalse();

        world.await(queue.purge(world.loop));
        exclude(excluding, "10001", false);
        assertThat(excluding.got).hasSize(10_002);
    }

    @Test
    void aQueueThatIsOrderedByKeyHasNoExclusions() {
        Queue ordered =
                world.declare("k", true, QueueOptions.DEFAULT.withOrderedByKey(true), "t/#");
        var consumer =
                new TestConsumer(
                        ordered, new ConsumerSpec(world.loop, 1, 0, true), _ -> true, null);
        world.publishedNumbers("t/a", 0, 1);
        assertThat(consumer.consumer.exclude(consumer.tag("0"), false)).isFalse();
        assertThat(world.counts(ordered).inFlight()).isOne();
    }
}
