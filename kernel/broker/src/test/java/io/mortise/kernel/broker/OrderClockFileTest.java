// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.append.AppendOrder;
import io.mortise.kernel.record.OrderStamp;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.VolatileFileLayer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

@Tag("no-rerun")
class OrderClockFileTest {
    private static final long HOUR = TimeUnit.HOURS.toMillis(1);

    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private final VolatileFileLayer files = new VolatileFileLayer();

    private AppendOrder start() throws IOException {
        scheduler.clear();
        files.crash();
        var order = new AppendOrder(clock);
        var _ = new OrderClockFile(files, order, clock, scheduler);
        return order;
    }

    private long stampFor(AppendOrder order, int seconds) {
        long last = 0;
        for (int i = 0; i < seconds; i++) {
            scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(1));
            for (int round = 0; round < 1_000; round++) {
                last = order.stamp(List.of(), OrderStamp.MAX_RANK);
            }
        }
        return last;
    }

    @Test
    void stampsKeepRisingAcrossCrashesAfterTheClockWasCorrected() throws IOException {
        AppendOrder order = start();
        clock.jumpWallMillis(HOUR);
        stampFor(order, 1);
        clock.jumpWallMillis(-HOUR);

        for (int seconds : new int[] {1, 100, 1}) {
            long last = stampFor(order, seconds);
            order = start();
            assertThat(order.stamp(List.of(), 0)).isGreaterThan(last);
        }
    }

    @Test
    void aSteadyClockIsNotStored() throws IOException {
        stampFor(start(), 10);

        assertThat(files.exists("order-clock")).isFalse();
    }
}
