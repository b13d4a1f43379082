// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Statistics;
import org.rocksdb.StatsLevel;
import org.rocksdb.Status;
import org.rocksdb.TickerType;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An open RocksDB instance with four column families and one write-ahead log. The write-ahead log
 * is flushed to the operating system on request, not at every write. The owner must prevent any use
 * after closing, because the native code does not detect it.
 *
 * <p>Each value is a whole batch rather than a record, because the kernel reads and writes batches.
 * Appends are not buffered in Java: they must be readable at once, so readers would have to look in
 * two places.
 */
final class Database implements AutoCloseable {
    static final int MAX_OPEN_FILES = 512;

    /** Limits the tables that pile up without merges, because each read opens all of them. */
    private static final int MAX_UNMERGED_TABLES = 256;

    /**
     * The size of the tables in the first two levels, which grows by {@link #TABLE_GROWTH} with
     * each further level. Only a table that lies within a deleted log is freed without a
     * compaction, so tables are as small as the number of open files allows.
     */
    private static final long TABLE_BYTES = 4 << 20;

    private static final int TABLE_GROWTH = 4;

    private static final Logger LOG = LoggerFactory.getLogger(Database.class);

    /** The version of the data format, which the README describes. */
    private static final int FORMAT = 1;

    private static final byte[] FORMAT_KEY = {'f', 'o', 'r', 'm', 'a', 't'};
    private static final List<String> FAMILIES = List.of("default", "logs", "extents", "spaces");

    private final Deque<AutoCloseable> owned = new ArrayDeque<>();
    private final Set<AbstractNativeReference> lent = ConcurrentHashMap.newKeySet();
    private final List<ColumnFamilyHandle> families = new ArrayList<>();
    private final WriteOptions plain;
    private final LRUCache cache;
    private final Statistics statistics;
    private final ForceMark mark;
    private final CompactRangeOptions compaction;
    private final boolean merging;
    private volatile boolean stopped;
    final RocksDB rocks;

    /**
     * Opens the database, creating it if necessary, and replays its write-ahead log.
     *
     * @param merging false to switch compactions off, because a table is damaged
     */
    Database(DatabaseFiles files, RocksSettings settings, boolean merging)
            throws RocksDBException, IOException {
        this.merging = merging;
        String path = files.database();
        try {
            mark = own(files.openMark());
            RecoveryCheck.run(files, mark);
            compaction = own(new CompactRangeOptions());
            compaction
                    .setExclusiveManualCompaction(false)
                    .setCanceled(false)
                    .setBottommostLevelCompaction(
                            CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
            cache = own(new LRUCache(settings.blockCacheBytes()));
            statistics = own(new Statistics());
            statistics.setStatsLevel(StatsLevel.EXCEPT_DETAILED_TIMERS);
            plain = own(new WriteOptions());
            var options = own(new DBOptions());
            configure(options, settings);
            var filter = own(new BloomFilter(10));
            var table =
                    new BlockBasedTableConfig()
                            .setBlockCache(cache)
                            .setCacheIndexAndFilterBlocks(true)
                            .setFilterPolicy(filter);
            var descriptors = new ArrayList<ColumnFamilyDescriptor>();
            for (String name : FAMILIES) {
                // Batches are stored in the first column family, which RocksDB calls "default".
                long buffer =
                        name.equals("default")
                                ? settings.writeBufferBytes()
                                : Math.max(1 << 16, settings.writeBufferBytes() / 4);
                descriptors.add(
                        new ColumnFamilyDescriptor(name.getBytes(UTF_8), family(buffer, table)));
            }
            rocks = RocksDB.open(options, path, descriptors, families);
            owned.push(rocks);
            families.forEach(owned::push);
            checkFormat(path);
            flush(true);
            forceMark();
        } catch (RocksDBException | IOException | RuntimeException failure) {
            close();
            throw failure;
        }
    }

    private <T extends AutoCloseable> T own(T resource) {
        owned.push(resource);
        return resource;
    }

    private void configure(DBOptions options, RocksSettings settings) {
        options.setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setManualWalFlush(true)
                // No column family gets ahead of the others, so a replay can end at any write.
                .setAtomicFlush(true)
                .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
                .setMaxBackgroundJobs(Math.max(2, settings.backgroundThreads()))
                .setMaxOpenFiles(MAX_OPEN_FILES)
                .setMaxTotalWalSize(4 * settings.writeBufferBytes())
                .setBytesPerSync(1 << 20)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(1 << 20)
                .setKeepLogFileNum(2)
                .setStatistics(statistics);
    }

    private ColumnFamilyOptions family(long buffer, BlockBasedTableConfig table) {
        return own(new ColumnFamilyOptions())
                .setWriteBufferSize(buffer)
                .setDisableAutoCompactions(!merging)
                .setArenaBlockSize(Math.min(buffer / 8, 256 << 10))
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setLevelCompactionDynamicLevelBytes(true)
                .setTargetFileSizeBase(TABLE_BYTES)
                .setTargetFileSizeMultiplier(TABLE_GROWTH)
                .setTableFormatConfig(table);
    }

    private void checkFormat(String path) throws RocksDBException, IOException {
        byte[] found = rocks.get(logs(), FORMAT_KEY);
        if (found == null) {
            rocks.put(
                    logs(),
                    plain,
                    FORMAT_KEY,
                    ByteBuffer.allocate(Integer.BYTES).putInt(FORMAT).array());
        } else if (found.length != Integer.BYTES || ByteBuffer.wrap(found).getInt() != FORMAT) {
            throw new IOException(
                    path
                            + " has format "
                            + (found.length == Integer.BYTES
                                    ? ByteBuffer.wrap(found).getInt()
                                    : "unknown")
                            + ", but this version of storage-rocksdb understands "
                            + FORMAT
                            + ": start the release that wrote it, or restore a backup made by this"
                            + " release");
        }
    }

    /** Returns true if a key in {@link #logs} is the format version's key rather than a log's. */
    static boolean isFormat(byte[] key) {
        return Arrays.equals(key, FORMAT_KEY);
    }

    /** Returns the column family of batches. */
    ColumnFamilyHandle data() {
        return families.get(0);
    }

    /** Returns the column family that lists the logs and their bounds. */
    ColumnFamilyHandle logs() {
        return families.get(1);
    }

    /** Returns the column family of the logs' sealed extents. */
    ColumnFamilyHandle extents() {
        return families.get(2);
    }

    /** Returns the column family of key-value spaces. */
    ColumnFamilyHandle spaces() {
        return families.get(3);
    }

    /** Applies a write batch. Its write-ahead log entry may remain buffered in this process. */
    void write(WriteBatch batch) throws RocksDBException {
        if (!merging
                && Math.max(unmergedTables(data()), unmergedTables(spaces()))
                        >= MAX_UNMERGED_TABLES) {
            String why =
                    "writes are refused, because a damaged table prevents the merge of "
                            + MAX_UNMERGED_TABLES
                            + " others";
            throw new RocksDBException(
                    why, new Status(Status.Code.Corruption, Status.SubCode.None, why));
        }
        try {
            rocks.write(plain, batch);
        } catch (RocksDBException failure) {
            stopped = true;
            throw failure;
        }
    }

    private int unmergedTables(ColumnFamilyHandle family) throws RocksDBException {
        return Integer.parseInt(rocks.getProperty(family, "rocksdb.num-files-at-level0"));
    }

    boolean isMerging() {
        return merging;
    }

    /** Returns true if RocksDB has refused a write, as it does after any failed compaction. */
    boolean isStopped() {
        return stopped;
    }

    /**
     * Flushes the write-ahead log to the operating system, and to disk if {@code force} is true.
     */
    void flush(boolean force) throws RocksDBException {
        long written = sequence();
        rocks.flushWal(force);
        if (force) {
            try {
                mark.advance(written);
            } catch (IOException cause) {
                throw markFailed(cause);
            }
        }
    }

    void forceMark() throws RocksDBException {
        try {
            mark.force();
        } catch (IOException cause) {
            throw markFailed(cause);
        }
    }

    private static RocksDBException markFailed(IOException cause) {
        return new RocksDBException("cannot write the file '" + ForceMark.FILE + "': " + cause);
    }

    /** Returns the sequence number of the last write. */
    long sequence() {
        return rocks.getLatestSequenceNumber();
    }

    /** Writes the write buffers to tables, after which no data depends on the write-ahead log. */
    void writeTables() throws RocksDBException {
        try (var options = new FlushOptions()) {
            rocks.flush(options.setWaitForFlush(true).setAllowWriteStall(true), families);
        }
    }

    /** Estimates the stored size of a range of batches, including deleted ones. */
    long storedBytes(byte[] from, byte[] to) {
        try (var first = new Slice(from);
                var last = new Slice(to)) {
            return rocks.getApproximateSizes(
                            data(),
                            List.of(new Range(first, last)),
                            SizeApproximationFlag.INCLUDE_FILES,
                            SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
        }
    }

    /** Rewrites the tables of a range of batches without the deleted ones. */
    void compact(byte[] from, byte[] to) throws RocksDBException {
        rocks.compactRange(data(), from, to, compaction);
    }

    /** Makes running and later calls of {@link #compact} fail, so that closing need not wait. */
    void cancelCompaction() {
        compaction.setCanceled(true);
    }

    /** Returns the highest log number that any table refers to, even if that log is deleted. */
    long highestNumberInTables() {
        return rocks.getLiveFilesMetaData().stream()
                .filter(
                        table ->
                                Arrays.equals(
                                        table.columnFamilyName(), RocksDB.DEFAULT_COLUMN_FAMILY))
                .mapToLong(table -> ByteBuffer.wrap(table.largestKey()).getLong())
                .max()
                .orElse(0);
    }

    /**
     * Registers a native object to be closed with the database, unless its user returns it first.
     */
    <T extends AbstractNativeReference> T lend(T reference) {
        lent.add(reference);
        return reference;
    }

    void giveBack(AbstractNativeReference reference) {
        if (lent.remove(reference)) {
            reference.close();
        }
    }

    /** Returns how often the write-ahead log was forced since the database was opened. */
    long forces() {
        return statistics.getTickerCount(TickerType.WAL_FILE_SYNCED);
    }

    /**
     * Returns the bytes that RocksDB has written for the write-ahead log, flushes and compactions.
     */
    long writtenBytes() {
        return statistics.getTickerCount(TickerType.WAL_FILE_BYTES)
                + statistics.getTickerCount(TickerType.FLUSH_WRITE_BYTES)
                + statistics.getTickerCount(TickerType.COMPACT_WRITE_BYTES);
    }

    /**
     * Returns the memory used by the write buffers and the block cache, which includes index and
     * filter blocks.
     */
    long memoryBytes() throws RocksDBException {
        return cache.getUsage() + rocks.getAggregatedLongProperty("rocksdb.size-all-mem-tables");
    }

    /** Returns the size of the table files on disk in bytes. */
    long diskBytes() throws RocksDBException {
        return rocks.getAggregatedLongProperty("rocksdb.total-sst-files-size");
    }

    @Override
    public void close() {
        lent.forEach(AbstractNativeReference::close);
        lent.clear();
        for (AutoCloseable each = owned.poll(); each != null; each = owned.poll()) {
            try {
                each.close();
            } catch (Exception failure) {
                LOG.warn("Cannot close a file of storage engine rocksdb", failure);
            }
        }
    }
}
