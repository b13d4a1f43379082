// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;

/**
 * One direction of a network link, whose rate all connections with this filter share. Thread-safe.
 */
public final class RateLimit implements TcpProxy.Filter {
    // Guarded by this.
    private long bytesPerSecond;
    private long freeNanos = System.nanoTime();
    private long bytes;

    public RateLimit(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    public synchronized void set(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    /** Returns the number of bytes so far. */
    public synchronized long bytes() {
        return bytes;
    }

    /**
     * Occupies the link for some bytes, and returns the {@link System#nanoTime} at which they have
     * left.
     */
    public synchronized long reserve(int count) {
        bytes += count;
        freeNanos =
                Math.max(freeNanos, System.nanoTime())
                        + TimeUnit.SECONDS.toNanos(count) / bytesPerSecond;
        return freeNanos;
    }

    @Override
    public void write(byte[] buffer, int count, OutputStream to)
            throws IOException, InterruptedException {
        TimeUnit.NANOSECONDS.sleep(reserve(count) - System.nanoTime());
        to.write(buffer, 0, count);
    }
}
