// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.lifecycle;

import io.mortise.kernel.partition.core.DamagedRanges;
import io.mortise.kernel.partition.producer.PartitionState;
import io.mortise.kernel.partition.read.HeaderWalk;
import io.mortise.kernel.partition.settings.PartitionInfo;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;

/**
 * Rebuilds a partition's state from its state file and the headers of the batches after it. Damaged
 * ranges are logged and skipped.
 */
final class LogReplay {
    private static final Logger LOG = LoggerFactory.getLogger(LogReplay.class);
    private static final int READ_BYTES = 1 << 20;

    private final PartitionInfo log;
    private final LogStorage storage;
    private final long nowMillis;
    private final DamagedRanges damage;
    private final boolean compacted;
    private long bytes;

    /**
     * Creates a replay of an open log.
     *
     * @param nowMillis the last-use time given to the producers found, because record timestamps
     *     are set by clients and are not reliable
     * @param compacted true if compaction may have removed earlier batches of a producer
     */
    LogReplay(
            PartitionInfo log,
            LogStorage storage,
            long nowMillis,
            DamagedRanges damage,
            boolean compacted) {
        this.damage = damage;
        this.compacted = compacted;
        this.log = log;
        this.storage = storage;
        this.nowMillis = nowMillis;
    }

    /**
     * Returns the partition's state at the end of the log.
     *
     * @param saved the contents of the state file, which may predate a truncation, or null
     */
    PartitionState state(@Nullable PartitionState saved) throws IOException {
        long start = storage.startOffset();
        long end = storage.endOffset();
        // A snapshot beyond the log's end covers batches that were lost, for example unforced ones
        // in a power failure.
        boolean usable = saved != null && saved.offset() <= end;
        if (saved != null && !usable) {
            LOG.warn(
                    "{} ends at offset {}, but once reached offset {}. The records in between were"
                            + " lost or truncated, and their offsets will be assigned again",
                    log,
                    end,
                    saved.offset());
        }
        PartitionState state = usable ? saved : PartitionState.empty(start);
        if (state.offset() < start) {
            // Their markers may be among the deleted records that the replay cannot read. A
            // transaction that has records left is opened again by the first of them.
            state.forgetOpenTransactions();
        }
        replay(state, Math.max(start, Math.min(state.offset(), end)), end);
        state.epochs().advanceStart(log.firstStoredOffset(start));
        state.transactions().advanceStart(log.firstStoredOffset(start));
        return state.at(end);
    }

    /** Returns the number of bytes replayed so far. */
    long bytes() {
        return bytes;
    }

    private void replay(PartitionState state, long from, long end) throws IOException {
        long next = from;
        while (next < end) {
            try {
                long read = step(state, next, end);
                if (read <= next) {
                    return;
                }
                next = read;
            } catch (CorruptLogException e) {
                long behind = damage.found(log.logId(), log.toString(), next, e);
                LOG.error(
                        "{}: producers, transactions and epochs of the damaged offsets starting at"
                            + " {} cannot be recovered. Producers that wrote there may be refused"
                            + " until they restart",
                        log,
                        next);
                if (behind <= next) {
                    return;
                }
                next = behind;
            }
        }
    }

    /** Replays one slice and returns the next offset to read. */
    private long step(PartitionState state, long next, long end) throws IOException {
        try (LogSlice slice = storage.read(next, end, READ_BYTES)) {
            if (slice.sizeInBytes() == 0) {
                return next;
            }
            for (LogSlice.Part part : slice.parts()) {
                HeaderWalk.over(
                        part, (batches, at) -> state.replay(batches, at, nowMillis, !compacted));
            }
            bytes += slice.sizeInBytes();
            return slice.nextOffset();
        }
    }
}
