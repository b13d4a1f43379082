// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.SinkReader;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * Iterates over the committed records of a local partition, in the order of their offsets. Blocks.
 */
final class LocalRecords {
    private final Partition partition;
    private final SinkReader reader;

    /** The offset after the last record that was returned. */
    private long expected;

    private long lostFrom = -1;

    LocalRecords(Partition partition, Scheduler scheduler, long from) {
        this.partition = partition;
        this.expected = from;
        long first = Math.max(from, partition.logStartOffset());
        reader = new SinkReader(partition, true, scheduler, LogPosition.at(first), null);
        reader.keepReservedHeaders();
    }

    /** Returns the next record below an offset, or null if there is none yet. */
    @Nullable SinkRecord next(long end) throws RetriableException, IOException {
        while (reader.needsRead() && position() < end) {
            reader.read();
        }
        if (lostFrom < 0 && expected < position() && expected < partition.logStartOffset()) {
            lostFrom = expected;
        }
        if (!reader.hasNext() || position() >= end) {
            return null;
        }
        SinkRecord record = reader.next().record();
        expected = record.offset() + 1;
        return record;
    }

    /** Returns the first offset that was deleted before it was read, or -1. */
    long lostFrom() {
        return lostFrom;
    }

    /** Returns the offset below which all records have been returned. */
    long position() {
        return reader.afterHanded().recordOffset();
    }
}
