// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.rocksdb;

import org.rocksdb.RocksDBException;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Frees the disk space of deleted logs and expired batches. A range delete is only a tombstone, and
 * RocksDB by itself compacts only after further writes, which a full disk refuses. Thread-safe.
 */
final class DiskReclaimer {
    /** Less deleted data than this is left to RocksDB. */
    private static final long MIN_BYTES = 1 << 20;

    /** A compaction also rewrites live batches, so it waits until this share is deleted. */
    private static final double MIN_FRACTION = 0.1;

    /** An estimate of the live data that one compaction rewrites in a large database. */
    private static final long COMPACTION_BYTES = 512L << 20;

    private final DatabaseFiles files;

    private final AtomicBoolean due = new AtomicBoolean();

    /** The keys from the beginning of one log up to an offset of the same or a later log. */
    private record Gap(long fromLog, long toLog, long toOffset) {
        byte[] from() {
            return Keys.of(fromLog, 0);
        }

        byte[] to() {
            return Keys.of(toLog, toOffset);
        }
    }

    DiskReclaimer(DatabaseFiles files) {
        this.files = files;
    }

    /** Called when the database is opened, because a stop or failure may have left work undone. */
    void opened() {
        due.set(true);
    }

    /**
     * Drops the tables that lie within a deleted range, which needs no free space. The caller must
     * prevent writes to the range.
     */
    void deleted(Database database, byte[] from, byte[] to) throws RocksDBException {
        if (database.storedBytes(from, to) >= MIN_BYTES) {
            database.flush(true); // a power loss must not restore bounds that include the range
            database.rocks.deleteFilesInRanges(database.data(), List.of(from, to), false);
        }
        due.set(true);
    }

    /**
     * Compacts the tables that hold both live and deleted batches, if that is worthwhile. This
     * changes no content, so the logs may change meanwhile.
     */
    void compact(Database database, Collection<LogEntry> logs)
            throws RocksDBException, IOException {
        if (!database.isMerging() || !due.getAndSet(false)) {
            return;
        }
        List<Gap> gaps = gaps(logs);
        long deleted =
                gaps.stream().mapToLong(gap -> database.storedBytes(gap.from(), gap.to())).sum();
        long stored = database.storedBytes(Keys.of(0, 0), Keys.of(Long.MAX_VALUE, 0));
        if (deleted < MIN_BYTES || deleted < MIN_FRACTION * stored) {
            return;
        }
        if (files.usableBytes() < Math.min(stored - deleted, COMPACTION_BYTES)) {
            due.set(true);
            return;
        }
        database.writeTables();
        for (Gap gap : gaps) {
            // The compaction of an earlier gap may have rewritten the same tables.
            if (database.storedBytes(gap.from(), gap.to()) > 0) {
                database.compact(gap.from(), gap.to());
            }
        }
    }

    /** Returns the key ranges that hold no live batches. */
    private static List<Gap> gaps(Collection<LogEntry> logs) {
        var bases = new TreeMap<Long, Long>();
        for (LogEntry log : logs) {
            LogBounds bounds = log.bounds;
            if (bounds != null) {
                bases.put(bounds.number(), bounds.base());
            }
        }
        var gaps = new ArrayList<Gap>();
        long next = 1;
        for (Map.Entry<Long, Long> log : bases.entrySet()) {
            if (log.getKey() > next || log.getValue() > 0) {
                gaps.add(new Gap(next, log.getKey(), log.getValue()));
            }
            next = log.getKey() + 1;
        }
        gaps.add(new Gap(next, Long.MAX_VALUE, 0));
        return gaps;
    }
}
