// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Deletes queues that have been unused for the time given by {@code x-expires}. A broker start
 * counts as a use. Thread-safe.
 */
final class QueueExpiry implements AutoCloseable {
    /** The minimum interval between two checks of a queue that is in use. */
    private static final long MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Clock clock;
    private final Scheduler scheduler;
    private final Consumer<DeclaredQueue> deletion;
    private final ConcurrentMap<DeclaredQueue, Registration> timers = new ConcurrentHashMap<>();

    /**
     * Creates the expiry service.
     *
     * @param deletion called with an expired queue, to delete it unless it is in use again
     */
    QueueExpiry(Clock clock, Scheduler scheduler, Consumer<DeclaredQueue> deletion) {
        this.clock = clock;
        this.scheduler = scheduler;
        this.deletion = deletion;
    }

    /** Restarts the timer of a queue that is new or whose settings have changed. */
    void restartTimer(DeclaredQueue queue) {
        timers.compute(
                queue,
                (_, before) -> {
                    if (before != null) {
                        before.close();
                    }
                    long millis = queue.settings().expiresMillis();
                    return millis < 0
                            ? null
                            : schedule(queue, TimeUnit.MILLISECONDS.toNanos(millis));
                });
    }

    /** Cancels the timer of a deleted queue. */
    void forget(DeclaredQueue queue) {
        Registration timer = timers.remove(queue);
        if (timer != null) {
            timer.close();
        }
    }

    private Registration schedule(DeclaredQueue queue, long nanos) {
        return scheduler.schedule(() -> due(queue), nanos);
    }

    private void due(DeclaredQueue queue) {
        boolean[] idle = new boolean[1];
        timers.computeIfPresent(
                queue,
                (_, timer) -> {
                    long expires = TimeUnit.MILLISECONDS.toNanos(queue.settings().expiresMillis());
                    long left = queue.usedNanos() + expires - clock.nanoTime();
                    idle[0] = left <= 0 && !queue.hasConsumers();
                    // A consumer that leaves later counts as a use.
                    return schedule(queue, idle[0] ? expires : Math.max(left, MIN_NANOS));
                });
        if (idle[0]) {
            deletion.accept(queue);
        }
    }

    @Override
    public void close() {
        timers.keySet().forEach(this::forget);
    }
}
