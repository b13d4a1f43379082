// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.core;

import io.mortise.kernel.queue.executor.QueueExecutor;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.runtime.MemoryBudget.Reservation;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * Reserves memory for the copy of a large message before a queue delivers it. While the reservation
 * is pending, the queue delivers nothing and the message stays in the log. Confined to the queue's
 * executor ({@link QueueExecutor}).
 */
final class DeliveryMemory implements MemoryBudget.Holder {
    /**
     * An unused grant is released after this time, because the message or its consumer may be gone
     * when the memory is granted.
     */
    private static final long UNUSED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final QueueExecutor executor;
    private final Runnable onGranted;
    private @Nullable Reservation reservation;
    private int reservedBytes;
    private long serial;

    DeliveryMemory(QueueExecutor executor, Runnable onGranted) {
        this.executor = executor;
        this.onGranted = onGranted;
    }

    boolean waits() {
        return reservation != null && !reservation.isGranted();
    }

    /** Returns the memory for a message, or null if the message has to wait for it. */
    @Nullable Registration take(int bytes) {
        Reservation known = reservation;
        if (known == null || (known.isGranted() && bytes > reservedBytes)) {
            release();
            known = executor.services().memory().reserveDelivery(bytes, executor::execute, this);
            known.received(Long.MAX_VALUE);
            reservedBytes = bytes;
            serial++;
        }
        reservation = known.isGranted() ? null : known;
        return known.isGranted() ? known : null;
    }

    @Override
    public void granted() {
        long granted = serial;
        executor.later(
                () -> {
                    if (serial == granted) {
                        release();
                    }
                },
                UNUSED_NANOS);
        onGranted.run();
    }

    @Override
    public void stalled(Refusal refusal) {
        // never called: the reservation expects no bytes
    }

    /** Releases a reservation that was not used. */
    void release() {
        if (reservation != null) {
            reservation.close();
            reservation = null;
        }
    }
}
