// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The acknowledgement timeout of a consumer that works through its prefetched messages. */
class ProgressDeadlinesTest {
    private final QueueWorld world = new QueueWorld();
    private TestConsumer consumer;

    @BeforeEach
    void prefetchFiveMessages() {
        world.topics.add("t", 1);
        Queue queue =
                world.declare("q", true, QueueOptions.DEFAULT.withAcknowledgeWithin(1_000), "t/#");
        consumer = new TestConsumer(world, queue, 10);
        consumer.consumer.extendDeadlinesOnProgress();
        world.publishedNumbers("t/a", 0, 5);
    }

    private void acknowledgeSlowly(String... payloads) {
        for (String payload : payloads) {
            world.run(600);
            consumer.consumer.acknowledge(consumer.tag(payload));
        }
    }

    @Test
    void theTimeoutCountsFromTheLastSettlement() {
        acknowledgeSlowly("0", "1", "2", "3");
        world.run(900);
        assertThat(consumer.overdue).isEmpty();

        long last = consumer.tag("4");
        world.run(300);
        assertThat(consumer.overdue).containsExactly(last);
    }

    @Test
    void aMessageThatIsLeftBehindTimesOut() {
        long first = consumer.tag("0");

        acknowledgeSlowly("1", "2");

        assertThat(consumer.overdue).contains(first);
    }
}
