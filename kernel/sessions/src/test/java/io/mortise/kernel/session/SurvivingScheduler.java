// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs the tasks of a process that outlives the one whose crash clears the shared scheduler. */
final class SurvivingScheduler implements Scheduler {
    private final FakeClock clock;
    private final FakeScheduler shared;
    private final Set<Task> pending = new LinkedHashSet<>();
    private boolean stopped;

    private final class Task implements Runnable {
        private final Runnable action;
        private final long dueNanos;

        Task(Runnable action, long dueNanos) {
            this.action = action;
            this.dueNanos = dueNanos;
        }

        void submit() {
            shared.schedule(this, Math.max(0, dueNanos - clock.nanoTime()));
        }

        @Override
        public void run() {
            if (pending.remove(this) && !stopped) {
                action.run();
            }
        }
    }

    SurvivingScheduler(FakeClock clock, FakeScheduler shared) {
        this.clock = clock;
        this.shared = shared;
    }

    /** Submits the pending tasks again, after the shared scheduler was cleared. */
    void restore() {
        pending.forEach(Task::submit);
    }

    /** Runs no more tasks. */
    void stop() {
        stopped = true;
    }

    @Override
    public void execute(Runnable action) {
        schedule(action, 0);
    }

    @Override
    public Registration schedule(Runnable action, long delayNanos) {
        var task = new Task(action, clock.nanoTime() + delayNanos);
        pending.add(task);
        task.submit();
        return () -> pending.remove(task);
    }

    @Override
    public Registration repeat(Runnable action, long delayNanos) {
        var closed = new AtomicBoolean();
        schedule(
                new Runnable() {
                    @Override
                    public void run() {
                        if (!closed.get()) {
                            action.run();
                            schedule(this, delayNanos);
                        }
                    }
                },
                delayNanos);
        return () -> closed.set(true);
    }
}
