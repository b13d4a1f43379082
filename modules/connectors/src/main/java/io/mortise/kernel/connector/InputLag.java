// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.runtime.Clock;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures how far a processor is behind in each partition. It notes the end of a log, and waits
 * until the task has received the records before it, so it also works for a task that never catches
 * up. Not thread-safe.
 */
final class InputLag {
    private final List<SinkReader> readers;
    private final Clock clock;
    private final Map<SinkPartition, LogEnd> awaited = new HashMap<>();
    private final Map<SinkPartition, LogEnd> reached = new HashMap<>();

    private record LogEnd(long offset, long notedNanos) {}

    InputLag(List<SinkReader> readers, Clock clock) {
        this.readers = readers;
        this.clock = clock;
    }

    void beforeRead() {
        long now = clock.nanoTime();
        for (SinkReader reader : readers) {
            awaited.putIfAbsent(reader.name(), new LogEnd(reader.partition().highWatermark(), now));
        }
    }

    /** Called when the task has received all records that the readers have handed over. */
    void afterPut() {
        for (SinkReader reader : readers) {
            LogEnd end = awaited.get(reader.name());
            if (end != null && reader.afterHanded().offset() >= end.offset()) {
                reached.put(reader.name(), end);
                awaited.remove(reader.name());
            }
        }
    }

    /** Implements {@link io.mortise.spi.connector.Output#lagNanos}. */
    long nanos(SinkPartition partition) {
        LogEnd end = reached.get(partition);
        return end == null ? Long.MAX_VALUE : clock.nanoTime() - end.notedNanos();
    }
}
