// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import static io.mortise.kernel.queue.QueueWorld.lives;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueOptions.Overflow;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("no-rerun")
class DeadLettersTest {
    private static final QueueOptions KEEPS = QueueOptions.DEFAULT.withKeepsDead(true);

    private final QueueWorld world = new QueueWorld();

    private Queue queue(QueueOptions options) {
        world.topics.add("t", 1);
        return world.declare("q", true, options, "t/#");
    }

    private long deaths() {
        return world.metrics.count("mortise_queue_dead_messages_total");
    }

    @Test
    void eachReasonIsToldToWhoSeesToThem() {
        Queue queue = queue(KEEPS.withDeliveryLimit(1).withLimits(2, -1, Overflow.DROP_HEAD));
        world.published("t/a", "refused", "unlucky");
        TestConsumer consumer = new TestConsumer(world, queue, 10);
        world.run(10);
        consumer.consumer.reject(consumer.tag("refused"));
        consumer.consumer.release(consumer.tag("unlucky"));
        world.run(10);
        consumer.consumer.release(consumer.tag("unlucky"));
        world.run(10);
        consumer.consumer.cancel();
        world.publishedWith("t/a", "short", lives(50));
        world.run(100);
        world.published("t/a", "1", "2", "3");
        TestConsumer undertaker = TestConsumer.ofDead(world, queue);
        world.run(10);
        assertThat(undertaker.deaths())
                .containsExactly(
                        "refused REJECTED",
                        "unlucky DELIVERY_LIMIT",
                        "short EXPIRED",
                        "1 OVERFLOW");
        assertThat(undertaker.got.get(1).returns()).isEqualTo(1);
        assertThat(world.counts(queue).dead()).isEqualTo(4);
        assertThat(world.counts(queue).ready()).isEqualTo(2);
        assertThat(world.counts(queue).consumers()).isZero();
        assertThat(deaths()).isEqualTo(4);
    }

    @Test
    void onlyWhatWasSeenToLeaves() {
        Queue queue = queue(KEEPS);
        world.published("t/a", "1", "2", "3", "4");
        TestConsumer consumer = new TestConsumer(world, queue, 10);
        world.run(10);
        consumer.got.forEach(each -> consumer.consumer.reject(each.tag()));
        TestConsumer undertaker = TestConsumer.ofDead(world, queue);
        world.run(10);
        undertaker.consumer.acknowledge(undertaker.tag("1"));
        undertaker.consumer.release(undertaker.tag("2"));
        undertaker.consumer.reject(undertaker.tag("3"));
        world.run(10);
        assertThat(undertaker.payloads()).containsExactly("1", "2", "3", "4", "2", "3");
        world.await(undertaker.consumer.settled());
        world.crash();
        Queue again = world.find("q");
        assertThat(world.counts(again).dead()).isEqualTo(3);
        assertThat(world.counts(again).ready()).isZero();
        TestConsumer next = TestConsumer.ofDead(world, again);
        world.run(10);
        assertThat(next.deaths()).containsExactly("2 REJECTED", "3 REJECTED", "4 REJECTED");
        next.consumer.acknowledgeUpTo(next.tag("4"));
        world.await(next.consumer.settled());
        world.crash();
        assertThat(world.counts(world.find("q")).dead()).isZero();
    }

    @Test
    void withoutKeepingTheyAreDroppedAndCounted() {
        Queue queue = queue(QueueOptions.DEFAULT);
        world.published("t/a", "1");
        TestConsumer consumer = new TestConsumer(world, queue, 10);
        world.run(10);
        consumer.consumer.reject(consumer.tag("1"));
        TestConsumer undertaker = TestConsumer.ofDead(world, queue);
        world.run(10);
        assertThat(undertaker.got).isEmpty();
        assertThat(world.counts(queue).dead()).isZero();
        assertThat(deaths()).isEqualTo(1);
    }

    @Test
    void thoseThatAreThereStayWhenNoMoreAreKept() {
        Queue queue = queue(KEEPS);
        world.published("t/a", "1");
        TestConsumer consumer = new TestConsumer(world, queue, 10);
        world.run(10);
        consumer.consumer.reject(consumer.tag("1"));
        world.await(queue.change(QueueOptions.DEFAULT, world.loop));
        assertThat(world.await(queue.purge(world.loop))).isZero();
        TestConsumer undertaker = TestConsumer.ofDead(world, queue);
        world.run(10);
        assertThat(undertaker.payloads()).containsExactly("1");
    }
}
