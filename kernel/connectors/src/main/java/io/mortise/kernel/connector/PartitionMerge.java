// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.connector.RetriableException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Reads partitions in the order of their records' timestamps, so that the newest record of a row is
 * written last. Each partition keeps its own order. Not thread-safe.
 */
final class PartitionMerge {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionMerge.class);
    private static final long MAX_WAITING_BYTES = 64 << 20;

    private final List<SinkReader> readers;

    /** Wins ties, because a producer fills one partition before it moves to another. */
    private SinkReader current;

    private boolean warned;

    PartitionMerge(List<SinkReader> readers) {
        this.readers = List.copyOf(readers);
        this.current = readers.getFirst();
    }

    /**
     * Adds records until the batch is full or a partition has to be read again.
     *
     * @return whether there may be more
     */
    boolean take(SinkBatch batch) throws RetriableException, IOException {
        if (readers.size() == 1) {
            return current.take(batch);
        }
        if (readAhead()) {
            return true; // An older record may have arrived in another partition during the read.
        }
        var others = new PriorityQueue<>(Comparator.comparingLong(SinkReader::nextTimestamp));
        readers.stream().filter(it -> it.hasNext() && !it.equals(current)).forEach(others::add);
        while (!batch.full()) {
            if (!current.hasNext()) {
                if (others.isEmpty()) {
                    return readers.stream().anyMatch(SinkReader::needsRead);
                }
                current = others.remove();
            } else if (!others.isEmpty()
                    && others.element().nextTimestamp() < current.nextTimestamp()) {
                others.add(current);
                current = others.remove();
            }
            batch.add(current.next());
            if (current.needsRead()) {
                break;
            }
        }
        return true;
    }

    /** Reads each partition whose next record is not known. Returns false if none was read. */
    private boolean readAhead() throws RetriableException, IOException {
        long bytes = readers.stream().mapToLong(SinkReader::waitingBytes).sum();
        boolean read = false;
        for (SinkReader reader : readers) {
            if (reader.needsRead()) {
                if (bytes > MAX_WAITING_BYTES) {
                    warnOnce();
                    break;
                }
                reader.read();
                bytes += reader.waitingBytes();
                read = true;
            }
        }
        return read;
    }

    private void warnOnce() {
        if (!warned) {
            warned = true;
            LOG.warn(
                    "Topic {} has too many partitions with large batches to merge them by"
                            + " timestamp; a sink keeps the order only within each partition",
                    current.name().topic());
        }
    }
}
