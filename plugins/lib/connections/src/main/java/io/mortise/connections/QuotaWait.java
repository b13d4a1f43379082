// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections;

import io.mortise.spi.broker.ClientQuota;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Makes one connection wait while its tenant is over a rate. The owner stops reading or delivering
 * when a wait begins, and resumes when it is called back. A change of the limit ends a wait within
 * a second. Confined to the connection's event loop.
 */
public final class QuotaWait {
    /** Shorter waits would cost a timer for each message. */
    private static final long MIN_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Between two waits, a connection may overdraw this fraction of a second's rate, up to {@link
     * #MAX_TURN_BYTES}. Otherwise a client with small messages would get one for each large batch
     * of another client.
     */
    private static final int TURNS_PER_SECOND = 64;

    private static final int MAX_TURN_BYTES = 16 << 10;

    private final ClientQuota.Rate rate;
    private final EventExecutor loop;
    private final Runnable ended;
    private @Nullable Future<?> timer;
    private long overdrawnBytes;
    private long endNanos;
    private long bytesPerSecond;

    /**
     * Creates an object that is not waiting.
     *
     * @param ended runs on the loop at the end of each wait
     */
    public QuotaWait(ClientQuota.Rate rate, EventExecutor loop, Runnable ended) {
        this.rate = rate;
        this.loop = loop;
        this.ended = ended;
    }

    /** Charges bytes to the rate, and returns true if that begins a wait. */
    public boolean charge(long bytes) {
        return charged(bytes, rate.charge(bytes));
    }

    /** Like {@link #charge}, for bytes that the caller has charged with the given result. */
    public boolean charged(long bytes, long delayNanos) {
        overdrawnBytes = delayNanos == 0 ? 0 : overdrawnBytes + bytes;
        long turnBytes = Math.min(rate.bytesPerSecond() / TURNS_PER_SECOND, MAX_TURN_BYTES);
        return overdrawnBytes > turnBytes && begin(delayNanos);
    }

    /** Begins a wait and returns true, or moves the end of the current one and returns false. */
    public boolean begin(long delayNanos) {
        long nanos = Math.max(delayNanos, MIN_WAIT_NANOS);
        endNanos = loop.ticker().nanoTime() + nanos;
        if (timer != null) {
            return false;
        }
        bytesPerSecond = rate.bytesPerSecond();
        checkIn(nanos);
        return true;
    }

    public boolean isWaiting() {
        return timer != null;
    }

    /** Returns the time until the current wait ends, or 0 if there is none. */
    public long remainingNanos() {
        return timer == null ? 0 : Math.max(0, endNanos - loop.ticker().nanoTime());
    }

    private void checkIn(long nanos) {
        timer = loop.schedule(this::check, Math.min(nanos, CHECK_NANOS), TimeUnit.NANOSECONDS);
    }

    private void check() {
        long nanos = remainingNanos();
        if (nanos > 0 && bytesPerSecond != 0 && bytesPerSecond == rate.bytesPerSecond()) {
            checkIn(nanos);
        } else {
            timer = null;
            overdrawnBytes = 0;
            ended.run();
        }
    }

    /** Ends the current wait without the callback. Call it when the connection has closed. */
    public void cancel() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }
}
