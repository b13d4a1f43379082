// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import static io.mortise.kernel.queue.QueueWorld.due;
import static io.mortise.kernel.queue.QueueWorld.lives;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueOptions.RetryDelay;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("no-rerun")
class QueueTimesTest {
    private static final long MINUTE = 60_000;
    private static final QueueOptions KEEPS = QueueOptions.DEFAULT.withKeepsDead(true);

    private final QueueWorld world = new QueueWorld();

    private Queue queue(QueueOptions options) {
        world.topics.add("t", 1);
        return world.declare("q", true, options, "t/#");
    }

    private long in(long millis) {
        return world.clock.wallMillis() + millis;
    }

    @Test
    void aDelayedMessageComesWhenItIsDue() {
        Queue queue = queue(QueueOptions.DEFAULT);
        TestConsumer consumer = new TestConsumer(world, queue, 10);
        world.publishedWith("t/a", "late", due(in(MINUTE)));
        world.publishedWith("t/a", "soon", due(in(1_000)));
        world.published("t/a", "now");
        world.run(900);
        assertThat(consumer.payloads()).containsExactly("now");
        assertThat(world.counts(queue).delayed()).isEqualTo(2);
        world.run(120);
        assertThat(consumer.payloads()).containsExactly("now", "soon");
        world.run(MINUTE);
        assertThat(consumer.payloads()).containsExactly("now", "soon", "late");
        assertThat(world.counts(queue).delayed()).isZero();
    }

    @Test
    void aDelaySurvivesTheProcess() {
        Queue queue = queue(QueueOptions.DEFAULT);
        world.publishedWith("t/a", "late", due(in(MINUTE)));
        world.published("t/a", "now");
        TestConsumer consumer = new TestConsumer(world, queue, 10);
        world.run(10);
        consumer.consumer.acknowledge(consumer.tag("now"));
        world.await(consumer.consumer.settled());
        for (int i = 0; i < 2; i++) { // once from the log, once from what was noted
            world.crash();
            assertThat(world.counts(world.find("q")).delayed()).isEqualTo(1);
            assertThat(world.counts(world.find("q")).ready()).isZero();
            world.await(world.find("q").addFilter(new AddressFilter("t/+"), world.loop));
        }
        TestConsumer other = new TestConsumer(world, world.find("q"), 10);
        world.run(MINUTE / 2);
        assertThat(other.payloads()).isEmpty();
        world.run(MINUTE / 2);
        assertThat(other.payloads()).containsExactly("late");
    }

    @Test
    void whatComesBackWaitsLongerEachTime() {
        RetryDelay delay = new RetryDelay(1_000, 2_500, true, true);
        Queue queue = queue(QueueOptions.DEFAULT.withRetryDelay(delay));
        world.published("t/a", "1", "2");
        TestConsumer consumer = new TestConsumer(world, queue, 10);
        world.run(10);
        for (int millis : new int[] {1_000, 2_000, 2_500, 2_500}) {
            int before = consumer.got.size();
            consumer.consumer.fail(consumer.tag("1"));
            world.run(millis - 50);
            assertThat(consumer.got).hasSize(before);
            assertThat(world.counts(queue).delayed()).isEqualTo(1);
            world.run(100);
            assertThat(consumer.got).hasSize(before + 1);
        }
        consumer.consumer.release(consumer.tag("1"));
        world.await(consumer.consumer.settled());
        world.crash();
        Queue again = world.find("q");
        assertThat(again.spec().options().retryDelay()).isEqualTo(delay);
        TestConsumer other = new TestConsumer(world, again, 10);
        world.run(1_000);
        assertThat(other.payloads()).containsExactly("2");
        world.run(2_000);
        assertThat(other.payloads()).containsExactly("2", "1");
        assertThat(other.got.getLast().returns()).isEqualTo(5);
    }

    @Test
    void onlyWhatTheQueueSaysWaitsWhenItComesBack() {
        Queue released = queue(retries(true, false));
        TestConsumer consumer = new TestConsumer(world, released, 10);
        world.published("t/a", "1", "2", "3");
        consumer.consumer.release(consumer.tag("1"));
        consumer.consumer.fail(consumer.tag("2"));
        world.run(10);
        assertThat(consumer.payloads()).containsExactly("1", "2", "3", "2");
        consumer.consumer.close();
        world.run(10);
        assertThat(world.counts(released).ready()).isEqualTo(2);
        assertThat(world.counts(released).delayed()).isEqualTo(1);
        world.await(released.change(retries(false, true), world.loop));
        TestConsumer other = new TestConsumer(world, released, 10);
        world.run(10);
        other.consumer.release(other.tag("2"));
        world.run(10);
        assertThat(other.payloads()).containsExactly("2", "3", "2");
        other.consumer.close();
        world.run(10);
        assertThat(world.counts(released).delayed()).isEqualTo(3);
    }

    private static QueueOptions retries(boolean released, boolean failed) {
        return QueueOptions.DEFAULT.withRetryDelay(
                new RetryDelay(MINUTE, MINUTE, released, failed));
    }

    @Test
    void othersOfItsKeyPassWhatWaitsToBeTriedAgain() {
        Queue queue = queue(retries(true, true).withOrderedByKey(true));
        world.published("t/a", "1", "2");
        TestConsumer consumer = new TestConsumer(world, queue, 1);
        world.run(10);
        consumer.consumer.fail(consumer.tag("1"));
        world.run(10);
        consumer.consumer.acknowledge(consumer.tag("2"));
        assertThat(consumer.payloads()).containsExactly("1", "2");
        world.run(MINUTE);
        assertThat(consumer.payloads()).containsExactly("1", "2", "1");
    }

    @Test
    void aMessageExpiresWhereverItWaits() {
        Queue queue = queue(KEEPS);
        world.published("t/a", "first");
        world.publishedWith("t/a", "short", lives(1_000));
        world.publishedWith("t/a", "long", lives(MINUTE));
        world.run(950);
        assertThat(world.counts(queue).ready()).isEqualTo(3);
        world.run(60);
        assertThat(world.counts(queue).ready()).isEqualTo(2);
        assertThat(world.counts(queue).dead()).isEqualTo(1);
        world.await(queue.addFilter(new AddressFilter("t/+"), world.loop));
        world.crash();
        world.run(MINUTE);
        TestConsumer consumer = new TestConsumer(world, world.find("q"), 10);
        TestConsumer undertaker = TestConsumer.ofDead(world, world.find("q"));
        world.run(10);
        assertThat(consumer.payloads()).containsExactly("first");
        assertThat(undertaker.deaths()).containsExactly("short EXPIRED", "long EXPIRED");
    }

    @Test
    void aMessageWithAConsumerExpiresWhenItComesBack() {
        Queue queue = queue(KEEPS);
        world.publishedWith("t/a", "1", lives(1_000));
        TestConsumer consumer = new TestConsumer(world, queue, 10);
        world.run(5_000);
        assertThat(world.counts(queue).inFlight()).isEqualTo(1);
        consumer.consumer.release(consumer.tag("1"));
        world.run(2_000);
        assertThat(consumer.payloads()).containsExactly("1");
        assertThat(world.counts(queue).dead()).isEqualTo(1);
    }

    @Test
    void whatWaitsForTooLongIsDeadWithoutAConsumer() {
        Queue queue = queue(KEEPS.withMessageTtl(1_000));
        world.published("t/a", "1", "2");
        world.run(500);
        world.published("t/a", "3");
        world.run(520);
        assertThat(world.counts(queue).ready()).isEqualTo(1);
        assertThat(world.counts(queue).dead()).isEqualTo(2);
        world.run(500);
        assertThat(world.counts(queue).ready()).isZero();
        assertThat(world.counts(queue).dead()).isEqualTo(3);
    }

    @Test
    void aTimeToLiveOfNothingLetsThroughWhatIsTakenAtOnce() {
        Queue queue = queue(KEEPS.withMessageTtl(0));
        world.published("t/a", "nobody");
        TestConsumer consumer = new TestConsumer(world, queue, 1);
        world.published("t/a", "somebody", "busy");
        world.run(100);
        assertThat(consumer.payloads()).containsExactly("somebody");
        assertThat(world.counts(queue).dead()).isEqualTo(2);
    }

    @Test
    void aNewTimeToLiveHoldsForWhatIsThere() {
        Queue queue = queue(KEEPS);
        world.published("t/a", "1");
        world.run(2_000);
        world.await(queue.change(KEEPS.withMessageTtl(3_000), world.loop));
        assertThat(world.counts(queue).ready()).isEqualTo(1);
        world.run(1_100);
        assertThat(world.counts(queue).ready()).isZero();
        world.crash();
        assertThat(world.find("q").spec().options().messageTtlMillis()).isEqualTo(3_000);
    }

    @Test
    void whatIsNotSettledInTimeGoesToTheNext() {
        Queue queue = queue(QueueOptions.DEFAULT.withAcknowledgeWithin(1_000));
        world.published("t/a", "1", "2", "3", "4");
        TestConsumer slow = new TestConsumer(world, queue, 4);
        world.run(500);
        slow.consumer.acknowledge(slow.tag("1"));
        slow.consumer.renew(slow.tag("2"), 2_000);
        slow.consumer.renew(slow.tag("3"), -1);
        slow.consumer.cancel();
        TestConsumer other = new TestConsumer(world, queue, 10);
        world.run(510);
        assertThat(slow.overdue).containsExactly(slow.tag("4"));
        assertThat(other.payloads()).containsExactly("4");
        assertThat(other.got.getFirst().redelivered()).isTrue();
        slow.consumer.acknowledge(slow.tag("4"));
        other.consumer.acknowledge(other.tag("4"));
        world.run(1_500);
        assertThat(slow.overdue).containsExactly(slow.tag("4"), slow.tag("2"));
        slow.consumer.renew(slow.tag("3"), 0);
        world.run(10);
        assertThat(other.payloads()).containsExactly("4", "2", "3");
        assertThat(slow.overdue).hasSize(2);
    }

    @Test
    void aClockThatIsSetMakesNobodyLate() {
        Queue queue = queue(QueueOptions.DEFAULT.withAcknowledgeWithin(10_000));
        world.published("t/a", "1");
        TestConsumer consumer = new TestConsumer(world, queue, 4);
        world.run(10);
        world.clock.jumpWallMillis(MINUTE);
        world.run(5_000);
        assertThat(consumer.overdue).isEmpty();
        world.run(5_000);
        assertThat(consumer.overdue).hasSize(1);
    }
}
