// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import java.util.concurrent.atomic.AtomicLong;

/** Limits the requests of all sessions of a broker node. Thread-safe. */
final class RequestLimits {
    /** The bytes that the active node holds for one broker node. */
    private static final int MAX_SENT_BYTES = 16 << 20;

    /** Above this many unanswered bytes, clients that have some are no longer read. */
    private static final long MAX_QUEUED_BYTES = 64 << 20;

    /** Its destinations are the partitions of topics, and the shards of the session log. */
    final SharedWindow window = new SharedWindow(MAX_SENT_BYTES);

    private final AtomicLong queuedBytes = new AtomicLong();

    void queued(long bytes) {
        queuedBytes.addAndGet(bytes);
    }

    boolean isFull() {
        return queuedBytes.get() > MAX_QUEUED_BYTES;
    }
}
