// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps a merge from passing the part of a transaction that is not readable yet. Not thread-safe.
 *
 * <p>A transaction becomes readable in one partition after another, but all its records are stored
 * before its first marker. So the barrier notes the readable ends, and then the high watermarks.
 * Once these are readable, every transaction before the noted ends is readable whole. Later
 * transactions do not prolong the wait.
 */
final class TransactionBarrier {
    private final List<SinkReader> readers;
    private final Runnable sync;
    private final Map<SinkReader, Long> coveredEnds = new HashMap<>();
    private final Map<SinkReader, Long> awaitedEnds = new HashMap<>();

    /** Creates a barrier. See {@link TaskBackend#sync} for {@code sync}. */
    TransactionBarrier(List<SinkReader> readers, Runnable sync) {
        this.sync = sync;
        this.readers = readers;
    }

    /** Returns true if a reader's next record was readable at the last {@link #renew}. */
    boolean covers(SinkReader reader) {
        return reader.peek().record().offset() < coveredEnds.getOrDefault(reader, 0L);
    }

    void renew() {
        readers.forEach(it -> coveredEnds.put(it, it.end()));
        if (readers.size() > 1) {
            sync.run();
        }
        readers.forEach(it -> awaitedEnds.put(it, it.partition().highWatermark()));
    }

    /** Returns true if a transaction that was open at the last {@link #renew} still is. */
    boolean awaits(SinkReader reader) {
        return reader.end() < awaitedEnds.getOrDefault(reader, 0L) && reader.hasOpenTransaction();
    }
}
