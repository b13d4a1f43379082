// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the requests of all sessions of a broker node. Thread-safe. */
final class SendWindow {
    /** The bytes that the active node holds for one broker node. A larger request is sent alone. */
    private static final long MAX_SENT_BYTES = 8 << 20;

    /** Above this many unanswered bytes, clients that have some are no longer read. */
    private static final long MAX_QUEUED_BYTES = 64 << 20;

    private final AtomicLong queuedBytes = new AtomicLong();

    private record Waiter(int bytes, Runnable granted) {}

    // Guarded by this.
    private final ArrayDeque<Waiter> waiting = new ArrayDeque<>();
    private long sentBytes;

    void queued(long bytes) {
        queuedBytes.addAndGet(bytes);
    }

    boolean isFull() {
        return queuedBytes.get() > MAX_QUEUED_BYTES;
    }

    /** Reserves room for a request. If it returns false, {@code granted} runs once that is done. */
    synchronized boolean reserve(int bytes, Runnable granted) {
        if (sentBytes >= MAX_SENT_BYTES || !waiting.isEmpty()) {
            waiting.add(new Waiter(bytes, granted));
            return false;
        }
        sentBytes += bytes;
        return true;
    }

    void release(int bytes) {
        for (Waiter next = grantNext(bytes); next != null; next = grantNext(0)) {
            next.granted.run();
        }
    }

    private synchronized @Nullable Waiter grantNext(int released) {
        sentBytes -= released;
        Waiter next = sentBytes < MAX_SENT_BYTES ? waiting.poll() : null;
        sentBytes += next == null ? 0 : next.bytes;
        return next;
    }
}
