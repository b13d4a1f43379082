// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admission;

import io.mortise.spi.broker.ClientQuota;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The time for which one client waits while its tenant is over a rate. A change of the limit ends a
 * wait within a second. The constants equal those of the protocols' {@code QuotaWait}, so that the
 * clients of all protocols get equal turns. Confined to the connection's event loop.
 */
final class RateWait {
    /** Shorter waits would cost a timer for each message. */
    private static final long MIN_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Between two waits, a client may overdraw this fraction of a second's rate, up to {@link
     * #MAX_TURN_BYTES}. Otherwise it would get one small message for each batch of another client.
     */
    private static final int TURNS_PER_SECOND = 64;

    private static final int MAX_TURN_BYTES = 16 << 10;

    private final ClientQuota.Rate rate;
    private final EventExecutor loop;
    private final Runnable ended;
    private @Nullable Future<?> timer;
    private long overdrawnBytes;
    private long bytesWhileWaiting;
    private long endNanos;
    private long bytesPerSecond;

    RateWait(ClientQuota.Rate rate, EventExecutor loop, Runnable ended) {
        this.rate = rate;
        this.loop = loop;
        this.ended = ended;
    }

    /** Charges bytes to the rate, which may begin or extend a wait. */
    void charge(long bytes) {
        long delayNanos = rate.charge(bytes);
        bytesWhileWaiting += isWaiting() ? bytes : 0;
        overdrawnBytes = delayNanos == 0 ? 0 : overdrawnBytes + bytes;
        if (overdrawnBytes > Math.min(rate.bytesPerSecond() / TURNS_PER_SECOND, MAX_TURN_BYTES)) {
            waitFor(delayNanos);
        }
    }

    /** Waits until the rate has covered what the tenant's clients have been charged so far. */
    void awaitDebt() {
        long delayNanos = rate.charge(0);
        if (delayNanos > 0) {
            waitFor(delayNanos);
        }
    }

    boolean isWaiting() {
        return timer != null;
    }

    /** Returns the bytes that were charged after the current wait began, or 0 without a wait. */
    long bytesWhileWaiting() {
        return bytesWhileWaiting;
    }

    private void waitFor(long delayNanos) {
        long nanos = Math.max(delayNanos, MIN_WAIT_NANOS);
        endNanos = loop.ticker().nanoTime() + nanos;
        if (timer == null) {
            bytesPerSecond = rate.bytesPerSecond();
            checkIn(nanos);
        }
    }

    private void checkIn(long nanos) {
        timer = loop.schedule(this::check, Math.min(nanos, CHECK_NANOS), TimeUnit.NANOSECONDS);
    }

    private void check() {
        long nanos = endNanos - loop.ticker().nanoTime();
        if (nanos > 0 && bytesPerSecond != 0 && bytesPerSecond == rate.bytesPerSecond()) {
            checkIn(nanos);
        } else {
            reset();
            ended.run();
        }
    }

    /** Ends the current wait without the callback. */
    void cancel() {
        if (timer != null) {
            timer.cancel(false);
            reset();
        }
    }

    private void reset() {
        timer = null;
        overdrawnBytes = 0;
        bytesWhileWaiting = 0;
    }
}
