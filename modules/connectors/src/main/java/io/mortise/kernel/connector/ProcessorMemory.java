// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The part of the heap that the states and tables of all processors share. It works with estimates,
 * because a task can fill the heap between two measurements of the broker's budget. What is stored
 * among the positions counts even while its connector does not run. Thread-safe.
 */
public final class ProcessorMemory {
    /** Reservations are rounded down to this unit, so that a small processor is never refused. */
    private static final long STEP_BYTES = 1 << 20;

    /** A reservation above this size grows only while the measured budget admits new state. */
    private static final long LARGE_BYTES = 64 << 20;

    private final long limitBytes;
    private final @Nullable LongSupplier storedBytes;
    private final Function<String, @Nullable Refusal> budget;

    /** The sum of all reservations, less their parts that are in {@link #storedBytes}. */
    private final AtomicLong reservedBytes = new AtomicLong();

    /**
     * Creates the share.
     *
     * @param storedBytes returns the heap that the stored positions take; null if they are on
     *     another node
     * @param budget see {@link io.mortise.spi.runtime.MemoryBudget#admit}
     */
    public ProcessorMemory(
            long limitBytes,
            @Nullable LongSupplier storedBytes,
            Function<String, @Nullable Refusal> budget) {
        this.limitBytes = limitBytes;
        this.storedBytes = storedBytes;
        this.budget = budget;
    }

    /** Returns the share for the broker's limit on all state, which an embedded broker lacks. */
    public static long shareOf(long stateLimitBytes) {
        return Math.min(stateLimitBytes / 4 * 3, Runtime.getRuntime().maxMemory() / 2);
    }

    long usedBytes() {
        return reservedBytes.get() + (storedBytes == null ? 0 : storedBytes.getAsLong());
    }

    /** Throws a {@link RefusedException} unless a task on another node may store more state. */
    public void requireRoomToStore() {
        new Reservation(
                        "the connector's stored state on the active node",
                        "Make it keep fewer entries")
                .requireRoom(STEP_BYTES);
    }

    /**
     * Returns an empty reservation.
     *
     * @param subject names the data in a refusal
     * @param remedy tells an operator how to reduce the data
     */
    Reservation reserve(String subject, String remedy) {
        return new Reservation(subject, remedy);
    }

    /** The heap of one state, table or output. Used by one thread at a time. */
    final class Reservation {
        private final String subject;
        private final String remedy;
        private long bytes;
        private long includedBytes;

        private Reservation(String subject, String remedy) {
            this.subject = subject;
            this.remedy = remedy;
        }

        /**
         * Changes the size.
         *
         * @throws RefusedException if there is no room to grow; a task fails with it
         */
        void resize(long estimatedBytes) {
            long wanted = estimatedBytes - estimatedBytes % STEP_BYTES;
            if (wanted == bytes) {
                return;
            }
            synchronized (ProcessorMemory.this) {
                if (wanted > bytes) {
                    requireRoom(wanted);
                }
                update(wanted, includedBytes);
            }
        }

        /** Changes the size even if there is no room, which leaves less for the others. */
        void charge(long estimatedBytes) {
            long wanted = estimatedBytes - estimatedBytes % STEP_BYTES;
            if (wanted != bytes) {
                update(wanted, includedBytes);
            }
        }

        /**
         * Declares how much of the estimate is stored among the positions, so that it counts once.
         */
        void includeStored(long storedPart) {
            update(bytes, storedBytes == null ? 0 : storedPart);
        }

        void release() {
            update(0, 0);
        }

        private void update(long total, long included) {
            reservedBytes.addAndGet(
                    Math.max(0, total - included) - Math.max(0, bytes - includedBytes));
            bytes = total;
            includedBytes = included;
        }

        private void requireRoom(long wanted) {
            long others = Math.max(0, usedBytes() - Math.max(bytes, includedBytes));
            if (others + wanted > limitBytes) {
                throw new RefusedException(
                        Reason.INVALID_CONFIG,
                        ("no memory for %s: it needs at least %d MB of the heap. All processors"
                             + " share %d MB, and other states and tables take %d MB. %s, delete"
                             + " other processors, or raise -Xmx in MORTISE_JAVA_OPTS")
                                .formatted(
                                        subject,
                                        wanted >> 20,
                                        limitBytes >> 20,
                                        others >> 20,
                                        remedy));
            }
            Refusal refusal = wanted > LARGE_BYTES ? budget.apply(subject) : null;
            if (refusal != null) {
                throw new RefusedException(Reason.INVALID_CONFIG, refusal.message());
            }
        }
    }
}
