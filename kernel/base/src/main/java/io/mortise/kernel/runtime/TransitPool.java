// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.runtime.MemoryBudget.Holder;
import io.mortise.spi.runtime.MemoryBudget.Reservation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The pool from which memory for large frames and bodies is reserved, in FIFO order. Thread-safe.
 * Holders are never called under the pool's lock.
 */
final class TransitPool {
    static final long STALL_SECONDS = 10;

    /** While others wait, a frame must arrive within this many periods of STALL_SECONDS. */
    private static final int MAX_PERIODS = 30;

    private final long limitBytes;
    private final Clock clock;
    private final SequencedSet<Claim> waiting = new LinkedHashSet<>();
    private final Set<Claim> held = new LinkedHashSet<>();

    /** Written under the lock. Every fetch reads it, so reading takes no lock. */
    private volatile long usedBytes;

    TransitPool(long limitBytes, Clock clock) {
        this.limitBytes = limitBytes;
        this.clock = clock;
    }

    Reservation reserve(long bytes, Executor loop, Holder holder) {
        var claim = new Claim(bytes, loop, holder);
        add(claim);
        claim.tracking = PluginResources.of(holder).track(Runnable::run, claim);
        return claim;
    }

    private synchronized void add(Claim claim) {
        if (hasRoom(claim.bytes)) {
            hold(claim);
            claim.granted = true;
        } else {
            waiting.add(claim);
        }
    }

    synchronized boolean hasRoom(long bytes) {
        return waiting.isEmpty() && fits(bytes);
    }

    synchronized @Nullable Registration tryReserve(long bytes) {
        return hasRoom(bytes) ? charge(bytes) : null;
    }

    synchronized Registration charge(long bytes) {
        usedBytes += bytes;
        var closed = new AtomicBoolean();
        return () -> {
            if (closed.compareAndSet(false, true)) {
                release(bytes);
            }
        };
    }

    /** Notifies holders whose bytes arrive too slowly while others wait. Called periodically. */
    void reportStalls() {
        for (Claim claim : findStalls()) {
            claim.onLoop(() -> claim.holder.stalled(claim.stallRefusal()));
        }
    }

    private synchronized List<Claim> findStalls() {
        if (waiting.isEmpty()) {
            return List.of();
        }
        long now = clock.nanoTime();
        return held.stream().filter(claim -> claim.endsPeriodStalled(now)).toList();
    }

    /**
     * A frame of any size fits a pool that is nearly unused. Charges do not wait, so under steady
     * traffic the pool is never entirely unused, and such a frame would block all behind it.
     */
    private boolean fits(long bytes) {
        return usedBytes <= limitBytes / 8 || bytes <= limitBytes - usedBytes;
    }

    private synchronized void hold(Claim claim) {
        usedBytes += claim.bytes;
        claim.periodStartNanos = clock.nanoTime();
        held.add(claim);
    }

    private void release(long bytes) {
        List<Claim> granted = new ArrayList<>();
        synchronized (this) {
            usedBytes -= bytes;
            while (!waiting.isEmpty() && fits(waiting.getFirst().bytes)) {
                Claim next = waiting.removeFirst();
                hold(next);
                granted.add(next);
            }
        }
        granted.forEach(claim -> claim.onLoop(claim::grant));
    }

    long limitBytes() {
        return limitBytes;
    }

    long usedBytes() {
        return usedBytes;
    }

    synchronized int waiting() {
        return waiting.size();
    }

    private final class Claim implements Reservation {
        private final long bytes;
        private final Executor loop;
        private final Holder holder;
        private volatile boolean granted;
        private volatile boolean closed;
        private volatile Registration tracking = PluginResources.UNTRACKED;

        /** Written only by the holder. */
        private volatile long receivedBytes;

        // Guarded by the pool.
        private long periodStartNanos;
        private long receivedBeforePeriod;

        Claim(long bytes, Executor loop, Holder holder) {
            this.bytes = bytes;
            this.loop = loop;
            this.holder = holder;
        }

        @Override
        public boolean isGranted() {
            return granted;
        }

        @Override
        public void received(long more) {
            long before = receivedBytes;
            receivedBytes = before + Math.min(more, bytes - before);
        }

        @Override
        public void close() {
            tracking.close();
            boolean wasHeld;
            synchronized (TransitPool.this) {
                closed = true;
                waiting.remove(this);
                wasHeld = held.remove(this);
            }
            release(wasHeld ? bytes : 0);
        }

        private void grant() {
            granted = true;
            holder.granted();
        }

        private boolean endsPeriodStalled(long now) {
            long received = receivedBytes;
            long periods = (now - periodStartNanos) / TimeUnit.SECONDS.toNanos(STALL_SECONDS);
            if (received == bytes || periods == 0) {
                return false;
            }
            long expected =
                    Math.max(Math.min(MemoryBudget.SMALL_BYTES, bytes / 4), bytes / MAX_PERIODS);
            boolean stalled = (received - receivedBeforePeriod) / periods < expected;
            periodStartNanos = now;
            receivedBeforePeriod = received;
            return stalled;
        }

        private Refusal stallRefusal() {
            return new Refusal(
                    Reason.BUSY,
                    ("only %d of %d announced bytes have arrived, too slowly while other clients"
                         + " wait for that memory. Send faster, or send smaller messages")
                            .formatted(receivedBytes, bytes));
        }

        private void onLoop(Runnable call) {
            try {
                loop.execute(
                        () -> {
                            if (!closed) {
                                call.run();
                            }
                        });
            } catch (RejectedExecutionException loopHasEnded) {
                close();
            }
        }
    }
}
