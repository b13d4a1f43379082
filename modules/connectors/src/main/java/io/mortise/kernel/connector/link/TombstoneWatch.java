// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.SinkReader;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.delivery.read.BlockingCursor;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * Detects that compaction may have removed a tombstone of a promoted partition before it was copied
 * back, which would leave the deleted key alive in the source. Confined to the task's thread.
 *
 * <p>A removed tombstone leaves no trace but an offset without a record, as a replaced value does.
 * However, it stays for {@code delete.retention.ms} after its append. The watch therefore keeps a
 * time before which none of the remaining records was appended. It samples the clock and then the
 * log's end, and adopts that time once the copy has reached that end. Record timestamps cannot
 * serve, because clients choose them.
 */
final class TombstoneWatch {
    private static final String KEY_PREFIX = "since:";
    private static final long MIN_STORE_PERIOD_MILLIS = 10_000;
    private static final int STORES_PER_RETENTION = 16;

    private final Partition partition;
    private final Clock clock;
    private final Scheduler scheduler;
    private final String key;

    /** No record that remains to be copied was appended before this time. */
    private long sinceMillis;

    private long storedMillis;
    private long sampleMillis;
    private long sampleEnd;

    TombstoneWatch(
            TaskGroup group, Partition partition, Promotion mark, Map<String, String> stored) {
        this.partition = partition;
        this.clock = group.plugin().clock();
        this.scheduler = group.services().scheduler();
        this.key = KEY_PREFIX + LinkCheckpoint.key(mark.topic(), partition.index());
        String time = stored.get(key);
        this.storedMillis = time == null ? mark.promotedMillis() : Long.parseLong(time);
        this.sinceMillis = storedMillis;
        sample();
    }

    private void sample() {
        sampleMillis = clock.wallMillis();
        sampleEnd = partition.logEndOffset();
    }

    /** Follows the stored position, and adds the time to {@code changes} now and then. */
    void advance(long scanned, Map<String, @Nullable String> changes) {
        if (scanned < sampleEnd) {
            return;
        }
        sinceMillis = sampleMillis;
        sample();
        long ageMillis = sinceMillis - storedMillis;
        if (ageMillis > MIN_STORE_PERIOD_MILLIS
                && isCompacted()
                && ageMillis > retentionMillis() / STORES_PER_RETENTION) {
            storedMillis = sinceMillis;
            changes.put(key, Long.toString(sinceMillis));
        }
    }

    /**
     * Returns true if a range that has just been read, with so many records, may have had more
     * tombstones. Blocks.
     */
    boolean mayHaveLost(long from, long to, int records) {
        return records < to - from
                && isCompacted()
                && clock.wallMillis() - sinceMillis >= retentionMillis()
                && hasRemovedRecords(Math.max(from, partition.logStartOffset()), to);
    }

    private boolean isCompacted() {
        return partition.topic().config("cleanup.policy").contains("compact");
    }

    private long retentionMillis() {
        return Long.parseLong(partition.topic().config("delete.retention.ms"));
    }

    /** Tells the gaps of compaction from those of markers and aborted records, which are stored. */
    private boolean hasRemovedRecords(long from, long to) {
        var cursor =
                new BlockingCursor(
                        partition, scheduler, from, SinkReader.FETCH_BYTES, (_, _) -> {});
        long next = from;
        while (next < to) {
            long before = next;
            try (FetchedBatches batches = cursor.read(next, SinkReader.FETCH_BYTES)) {
                for (FetchedBatches.Part part : batches.parts()) {
                    ByteBuf bytes = ((FetchedBatches.Memory) part).bytes();
                    for (int at = bytes.readerIndex();
                            at < bytes.writerIndex() && next < to;
                            at += BatchFormat.sizeBytes(bytes, at)) {
                        long first = Math.min(next, BatchFormat.baseOffset(bytes, at));
                        next = BatchFormat.nextOffset(bytes, at);
                        if (BatchFormat.recordCount(bytes, at) < next - first) {
                            return true;
                        }
                    }
                }
            }
            if (next <= before) {
                return true;
            }
        }
        return false;
    }
}
