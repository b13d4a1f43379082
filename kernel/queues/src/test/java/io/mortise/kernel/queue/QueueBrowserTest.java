// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.MemoryPartition;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

/** Browsers read a queue without changing it. */
class QueueBrowserTest {
    private final QueueWorld world = new QueueWorld();
    private final MemoryPartition log = world.topics.add("t", 1).partitions().getFirst();
    private final Queue queue =
            world.declare("q", true, QueueOptions.DEFAULT.withMaxPriority(9), "t/#", "u/#");

    private List<String> read(TestBrowser browser, int credit) {
        browser.grant(credit);
        world.await(browser.browser.caughtUp());
        return browser.payloads;
    }

    @Test
    void showsReadyMessagesInDeliveryOrderAndThenLaterOnes() {
        world.published("t/a", "1");
        world.published("u/a", "2");
        world.published("t/secret", "unreadable");
        world.publishedWith("t/a", "delayed", QueueWorld.due(world.clock.wallMillis() + 5_000));
        world.publishedWith("t/a", "expired", QueueWorld.lives(1));
        world.published("t/a", "3");
        world.publishedWith("t/a", "urgent", QueueWorld.priority(5));
        world.run(500);
        var browser = new TestBrowser(world, queue, null);
        assertThat(read(browser, 10)).containsExactly("urgent", "1", "2", "3");
        assertThat(world.standing(queue)).isEqualTo(new QueueWorld.Standing(5, 0, 0));

        world.run(30_000);
        world.published("t/a", "4");
        world.run(10);
        assertThat(browser.payloads).endsWith("3", "delayed", "4");
    }

    @Test
    void showsAReturnedMessageOnlyOnce() {
        world.publishedNumbers("t/a", 0, 4);
        var consumer = new TestConsumer(world, queue, 1);
        world.run(10);
        var browser = new TestBrowser(world, queue, "n < 3");
        assertThat(read(browser, 10)).containsExactly("1", "2");
        consumer.consumer.prefetch(10);
        world.run(10);
        assertThat(consumer.got).hasSize(4).noneMatch(TestConsumer.Got::redelivered);
        consumer.consumer.close();
        assertThat(read(browser, 0)).containsExactly("1", "2", "0");
    }

    @Test
    void readsALargeQueueInPages() {
        world.publishedNumbers("t/a", 0, 20_000);
        log.cold = true;
        var browser = new TestBrowser(world, queue, null);
        for (int page = 1; page <= 200; page++) {
            assertThat(read(browser, 100)).hasSize(100 * page);
        }
        assertThat(browser.payloads)
                .isEqualTo(IntStream.range(0, 20_000).mapToObj(Integer::toString).toList());
    }

    @Test
    void doesNotShowADeclinedMessageThatWasPurged() {
        String large = "x".repeat(200_000);
        world.published("t/a", large, large);
        var browser = new TestBrowser(world, queue, null);
        assertThat(read(browser, 1)).hasSize(1);
        world.await(queue.purge(world.loop));
        assertThat(read(browser, 1)).hasSize(1);
    }

    @Test
    void endsWhenClosedOrWithItsQueue() {
        var closed = new TestBrowser(world, queue, null);
        var open = new TestBrowser(world, queue, null);
        closed.browser.close();
        world.published("t/a", "1");
        assertThat(read(closed, 1)).isEmpty();
        world.await(queue.delete(true, false, world.loop));
        assertThat(read(open, 1)).isEmpty();
        assertThat(open.closed).isNotNull();
        assertThat(closed.closed).isNull();
    }
}
