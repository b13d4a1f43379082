// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.append.AppendOrder;
import io.mortise.kernel.delivery.append.AppendRound;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.append.PartitionWriter;
import io.mortise.kernel.delivery.append.PublishSequence;
import io.mortise.kernel.delivery.lookup.StampRecovery;
import io.mortise.kernel.postings.Postings;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.TestMetrics;
import io.mortise.spi.testing.VolatileFileLayer;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

class StampRecoveryTest {
    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private final MemoryTopics topics = new MemoryTopics(scheduler);

    @Test
    void stampsKeepRisingAfterARestartWithTheClockSetBack() {
        var before = new AppendOrder(clock);
        var round =
                new AppendRound(
                        new LoopTurn(scheduler::execute, UnpooledByteBufAllocator.DEFAULT), before);
        new PartitionWriter(round, topics.add("t", 1), 0)
                .append(
                        new PublishSequence(),
                        clock.wallMillis(),
                        new byte[0],
                        0,
                        -1,
                        null,
                        Unpooled.EMPTY_BUFFER,
                        0,
                        AckLevel.DURABLE,
                        null,
                        null);
        scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(1));
        clock.jumpWallMillis(-TimeUnit.HOURS.toMillis(1));

        var postings = new Postings(topics, scheduler, new VolatileFileLayer(), new TestMetrics());
        var after = new DeliveryServices(topics, new OpenSecurity(), clock, scheduler, postings);
        CompletionStage<Void> recovery = StampRecovery.run(after, topics.every());
        scheduler.runReady();

        assertThat(recovery).isCompleted();
        assertThat(after.order().stamp(List.of(), 0)).isGreaterThan(before.issued());
    }
}
