// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.queue.core.KeyOrder;
import io.mortise.spi.broker.Address;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;

import org.junit.jupiter.api.Test;

import java.util.function.Predicate;

/** Queues that keep the order of each key. */
class KeyOrderTest {
    private static final QueueOptions ORDERED = QueueOptions.DEFAULT.withOrderedByKey(true);

    private final QueueWorld world = new QueueWorld();

    private Queue queue(QueueOptions options) {
        world.topics.add("t", 1);
        return world.declare("q", true, options, "t/#");
    }

    @Test
    void aKeyStaysWithWhoHasOneOfItsMessages() {
        Queue queue = queue(ORDERED);
        TestConsumer first = new TestConsumer(world, queue, 10);
        TestConsumer second = new TestConsumer(world, queue, 10);
        world.published("t/a", "a1");
        world.published("t/b", "b1");
        world.published("t/a", "a2", "a3");
        world.run(10);
        assertThat(first.payloads()).containsExactly("a1", "a2", "a3");
        assertThat(second.payloads()).containsExactly("b1");
        first.consumer.acknowledgeUpTo(first.tag("a3"));
        world.run(10);
        second.consumer.prefetch(100);
        first.consumer.cancel();
        world.published("t/a", "a4");
        world.run(10);
        assertThat(second.payloads()).containsExactly("b1", "a4");
    }

    @Test
    void othersPassAKeyWhoseConsumerHasNoRoom() {
        Queue queue = queue(ORDERED);
        TestConsumer narrow = new TestConsumer(world, queue, 1);
        world.published("t/a", "a1", "a2", "a3");
        world.run(10);
        TestConsumer wide = new TestConsumer(world, queue, 10);
        world.published("t/b", "b1", "b2");
        world.run(10);
        assertThat(narrow.payloads()).containsExactly("a1");
        assertThat(wide.payloads()).containsExactly("b1", "b2");
        narrow.consumer.acknowledge(narrow.tag("a1"));
        world.run(10);
        assertThat(narrow.got.size() + wide.got.size()).isEqualTo(5);
        TestConsumer gotThem = narrow.got.size() > 1 ? narrow : wide;
        assertThat(gotThem.payloads()).contains("a2");
    }

    @Test
    void whatComesBackGoesBeforeLaterOnes() {
        Queue queue = queue(ORDERED);
        TestConsumer first = new TestConsumer(world, queue, 2);
        world.published("t/a", "a1", "a2", "a3", "a4");
        world.run(10);
        TestConsumer second = new TestConsumer(world, queue, 10);
        world.run(10);
        assertThat(second.payloads()).isEmpty();
        first.consumer.close();
        world.run(10);
        assertThat(second.payloads()).containsExactly("a1", "a2", "a3", "a4");
    }

    @Test
    void whoAsksForOneHearsThatNothingIsReadyForIt() {
        Queue queue = queue(ORDERED);
        TestConsumer first = new TestConsumer(world, queue, 1);
        world.published("t/a", "a1", "a2");
        world.run(10);
        TestConsumer taker = new TestConsumer(world, queue, 0);
        taker.consumer.take();
        world.run(10);
        assertThat(taker.empty).isEqualTo(1);
        assertThat(taker.payloads()).isEmpty();
        first.consumer.cancel();
        first.consumer.acknowledge(first.tag("a1"));
        taker.consumer.take();
        world.run(10);
        assertThat(taker.payloads()).containsExactly("a2");
    }

    /** Far more than may be passed over wait behind one key; the others come when it goes on. */
    @Test
    void looksAheadWithinBounds() {
        Queue queue = queue(ORDERED);
        TestConsumer narrow = new TestConsumer(world, queue, 1);
        String[] many = new String[KeyOrder.MAX_PASSED_OVER + 10];
        for (int i = 0; i < many.length; i++) {
            many[i] = "a" + i;
        }
        world.published("t/a", many);
        world.published("t/b", "b");
        TestConsumer wide = new TestConsumer(world, queue, 10);
        world.run(1_000);
        assertThat(wide.payloads()).isEmpty();
        narrow.consumer.cancel();
        narrow.consumer.acknowledge(narrow.tag("a0"));
        wide.consumer.prefetch(ConsumerSpec.UNLIMITED);
        world.run(1_000);
        assertThat(wide.payloads()).hasSize(many.length).endsWith("a" + (many.length - 1), "b");
    }

    @Test
    void whatWaitsBehindOthersOfItsKeyExpiresNevertheless() {
        Queue queue = queue(ORDERED.withMessageTtl(1_000).withKeepsDead(true));
        TestConsumer narrow = new TestConsumer(world, queue, 1);
        world.published("t/a", "a1", "a2", "a3");
        world.run(2_000);
        assertThat(narrow.payloads()).containsExactly("a1");
        assertThat(TestConsumer.ofDead(world, queue).deaths()).isEmpty();
        assertThat(world.counts(queue).dead()).isEqualTo(2);
    }

    /** What it has stays with it; nobody else gets what comes behind. */
    @Test
    void aKeyWaitsForAConsumerThatMayReadItNoMore() {
        NamedQueue queue = (NamedQueue) queue(ORDERED);
        boolean[] allowed = {true};
        Predicate<Address> readable = address -> allowed[0];
        TestConsumer barred = new TestConsumer(world, queue, 10, readable);
        world.published("t/a", "a1");
        world.run(10);
        TestConsumer other = new TestConsumer(world, queue, 10);
        allowed[0] = false;
        world.published("t/a", "a2");
        world.published("t/b", "b1");
        world.run(10);
        assertThat(barred.payloads()).containsExactly("a1");
        assertThat(other.payloads()).containsExactly("b1");
        barred.consumer.acknowledge(barred.tag("a1"));
        world.run(10);
        assertThat(other.payloads()).containsExactly("b1", "a2");
    }

    @Test
    void refusesWhatMakesNoSense() {
        assertThatThrownBy(() -> ORDERED.withMaxPriority(1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("not both");
        Queue queue = queue(ORDERED);
        assertThatThrownBy(() -> world.await(queue.change(QueueOptions.DEFAULT, world.loop)))
                .hasMessageContaining("cannot be changed");
    }
}
