// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.memory;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/** The memory limit that all logs and key-value spaces of one engine share. Thread-safe. */
final class MemoryBudget {
    private final long maxBytes;
    private final AtomicLong used = new AtomicLong();

    MemoryBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Reserves {@code bytes} and returns true, or returns false if that would exceed the limit. */
    boolean tryTake(int bytes) {
        boolean fits = used.addAndGet(bytes) <= maxBytes;
        if (!fits) {
            used.addAndGet(-bytes);
        }
        return fits;
    }

    /**
     * Reserves {@code bytes}, or throws if that would exceed the limit.
     *
     * @param user describes the log and offset, or the space, for the error message
     */
    void take(String user, int bytes) throws IOException {
        if (!tryTake(bytes)) {
            throw new IOException(
                    user
                            + " needs "
                            + bytes
                            + " more bytes, but the memory engine already uses "
                            + used.get()
                            + " bytes and maxBytes is "
                            + maxBytes
                            + "; raise maxBytes, delete unneeded data, or set whenFull to"
                            + " drop-oldest");
        }
    }

    /** Reserves {@code bytes} even if that exceeds the limit. */
    void overdraw(int bytes) {
        used.addAndGet(bytes);
    }

    long maxBytes() {
        return maxBytes;
    }

    void give(int bytes) {
        used.addAndGet(-bytes);
    }

    long usedBytes() {
        return used.get();
    }
}
