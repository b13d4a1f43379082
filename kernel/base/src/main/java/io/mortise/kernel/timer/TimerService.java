// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.timer;

import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;

/**
 * Advances a {@link TimerWheel} with a clock. It must be used on its executor, which runs one task
 * at a time and on which the visitor is called for expired timers.
 *
 * @param <T> the type of the object attached to a timer
 */
public final class TimerService<T> {
    /** The maximum interval between checks whether the wall clock was adjusted. */
    private static final long LOOK_MILLIS = 1_000;

    private static final long NANOS_PER_MILLI = 1_000_000;

    /** The value of {@link #armedMillis} while expired timers are being processed. */
    private static final long TURNING = Long.MIN_VALUE;

    private final Clock clock;
    private final boolean wall;
    private final Scheduler scheduler;
    private final Executor executor;
    private final TimerWheel.Visitor<T> visitor;
    private final TimerWheel<T> wheel;
    private @Nullable Registration armed;
    private long armedMillis = Long.MAX_VALUE;

    private TimerService(
            Clock clock,
            boolean wall,
            Scheduler scheduler,
            Executor executor,
            TimerWheel.Visitor<T> visitor) {
        this.clock = clock;
        this.wall = wall;
        this.scheduler = scheduler;
        this.executor = executor;
        this.visitor = visitor;
        this.wheel = new TimerWheel<>(nowMillis());
    }

    /**
     * Creates a service for times in milliseconds since the epoch. It follows clock adjustments.
     */
    public static <T> TimerService<T> atTimes(
            Clock clock, Scheduler scheduler, Executor executor, TimerWheel.Visitor<T> visitor) {
        return new TimerService<>(clock, true, scheduler, executor, visitor);
    }

    /** Creates a service on the monotonic clock. Deadlines are {@link #nowMillis} plus a delay. */
    public static <T> TimerService<T> afterDurations(
            Clock clock, Scheduler scheduler, Executor executor, TimerWheel.Visitor<T> visitor) {
        return new TimerService<>(clock, false, scheduler, executor, visitor);
    }

    /** Returns the current time on this service's clock. */
    public long nowMillis() {
        return wall ? clock.wallMillis() : clock.nanoTime() / NANOS_PER_MILLI;
    }

    /** See {@link TimerWheel#add}. */
    public int add(long atMillis, T what, long number) {
        // During a turn, moving the wheel could put the timer into the slot that is being emptied.
        if (wheel.size() == 0 && armedMillis != TURNING) {
            wheel.advance(nowMillis(), visitor); // An empty wheel is not advanced, so catch up.
        }
        int timer = wheel.add(atMillis, what, number);
        if (atMillis < armedMillis) {
            arm();
        }
        return timer;
    }

    /** See {@link TimerWheel#remove}. */
    public void remove(int timer) {
        wheel.remove(timer);
    }

    /** See {@link TimerWheel#atMillis}. */
    public long atMillis(int timer) {
        return wheel.atMillis(timer);
    }

    private void arm() {
        if (armed != null) {
            armed.close();
            armed = null;
        }
        armedMillis = wheel.nextMillis();
        if (armedMillis < Long.MAX_VALUE) {
            long wait = Math.max(armedMillis - nowMillis(), 0);
            armed =
                    scheduler.schedule(
                            () -> executor.execute(this::turn),
                            (wall ? Math.min(wait, LOOK_MILLIS) : wait) * NANOS_PER_MILLI);
        }
    }

    private void turn() {
        armedMillis = TURNING; // Timers added during the turn are covered by arm() below.
        try {
            wheel.advance(nowMillis(), visitor);
        } finally {
            arm();
        }
    }
}
