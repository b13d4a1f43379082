// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.testing.CapturedLog;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

/** The counter and the log lines for messages that a limit drops. */
class DroppedMessagesTest {
    private static final QueueOptions ONE_MESSAGE =
            QueueOptions.DEFAULT.withLimits(1, -1, QueueOptions.Overflow.DROP_HEAD);

    private final QueueWorld world = new QueueWorld();
    private final CapturedLog log = new CapturedLog();

    @BeforeEach
    void addTopic() {
        world.topics.add("t", 1);
    }

    @AfterEach
    void closeLog() {
        log.close();
    }

    private List<String> reports() {
        return log.text()
                .lines()
                .filter(line -> line.contains("dropped messages at their "))
                .map(line -> line.replaceFirst(".* at their ", ""))
                .toList();
    }

    private long dropped() {
        return world.metrics.count("mortise_queue_dropped_messages_total");
    }

    @Test
    void eachLimitIsCountedAndLoggedUnlessTheQueueKeepsDeadLetters() {
        world.declare("short", true, ONE_MESSAGE, "t/#");
        world.declare("kept", true, ONE_MESSAGE.withKeepsDead(true), "t/#");
        world.declare("brief", true, QueueOptions.DEFAULT.withMessageTtl(50), "t/#");
        Queue strict =
                world.declare("strict", true, QueueOptions.DEFAULT.withDeliveryLimit(0), "t/#");
        var consumer = new TestConsumer(world, strict, 10);
        world.publishedNumbers("t/a", 0, 3);
        consumer.consumer.fail(consumer.tag("0"));
        world.run(2_000);
        assertThat(dropped()).isEqualTo(6);
        assertThat(reports())
                .containsExactlyInAnyOrder(
                        "length limit: 2 in 'short'",
                        "time to live: 3 in 'brief'",
                        "delivery limit: 1 in 'strict'");
    }

    @Test
    void laterDropsAreSummedUpOnceAMinute() {
        world.declare("short", true, ONE_MESSAGE, "t/#");
        world.publishedNumbers("t/a", 0, 2);
        world.run(2_000);
        for (int i = 0; i < 50; i++) {
            world.publishedNumbers("t/a", 0, 2);
            world.run(900);
        }
        assertThat(reports()).containsExactly("length limit: 1 in 'short'");
        world.run(200_000);
        assertThat(reports())
                .containsExactly("length limit: 1 in 'short'", "length limit: 100 in 'short'");
        assertThat(dropped()).isEqualTo(101);
    }
}
