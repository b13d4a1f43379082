// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.timer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class TimerServiceTest {
    private static final long HOUR = 3_600_000;

    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private final List<String> told = new ArrayList<>();
    private final TimerService<String> times =
            TimerService.atTimes(clock, scheduler, Runnable::run, (what, number) -> told.add(what));
    private final TimerService<String> durations =
            TimerService.afterDurations(
                    clock, scheduler, Runnable::run, (what, number) -> told.add(what));

    private void run(long millis) {
        scheduler.advanceNanos(millis * 1_000_000);
    }

    @Test
    void tellsInTimeWhicheverWasAddedFirst() {
        durations.add(durations.nowMillis() + HOUR, "late", 0);
        durations.add(durations.nowMillis() + 100, "early", 0);
        run(99);
        assertThat(told).isEmpty();
        run(5);
        assertThat(told).containsExactly("early");
        run(HOUR - 105);
        assertThat(told).containsExactly("early");
        run(5);
        assertThat(told).containsExactly("early", "late");
        assertThat(scheduler.waiting()).isZero();
    }

    @Test
    void nothingIsScheduledForNothing() {
        int timer = durations.add(durations.nowMillis() + 100, "it", 0);
        durations.remove(timer);
        run(200);
        assertThat(told).isEmpty();
        assertThat(scheduler.waiting()).isZero();
    }

    @Test
    void aClockThatIsSetMovesTimesAndNoDurations() {
        times.add(clock.wallMillis() + HOUR, "time", 0);
        durations.add(durations.nowMillis() + HOUR, "duration", 0);
        clock.jumpWallMillis(-HOUR);
        run(HOUR + 5);
        assertThat(told).containsExactly("duration");
        clock.jumpWallMillis(HOUR - 10_000);
        run(2_000);
        assertThat(told).containsExactly("duration");
        clock.jumpWallMillis(10_000);
        run(2_000);
        assertThat(told).containsExactly("duration", "time");
    }

    @Test
    void aTimerThatIsAddedDuringALateTurnWaitsForItsTime() {
        TimerService<Runnable> tasks =
                TimerService.atTimes(clock, scheduler, Runnable::run, (task, _) -> task.run());
        tasks.add(
                clock.wallMillis() + 100,
                () -> tasks.add(clock.wallMillis() + 1_000, () -> told.add("second"), 0),
                0);
        clock.jumpWallMillis(24); // The second timer falls into the slot of the first.
        run(1_000);
        assertThat(told).isEmpty();
        run(200);
        assertThat(told).containsExactly("second");
    }
}
