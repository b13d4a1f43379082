// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.rocksdb;

import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.storage.CheckableStorage;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.DiskSpace;
import io.mortise.spi.storage.KeyValueSpace;
import io.mortise.spi.storage.KeyValueSpaces;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogFailedException;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.storage.StorageProblem;

import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * A storage engine that keeps all logs and key-value spaces in one RocksDB database. The database
 * is opened at startup if it exists, and otherwise when the first log or space is opened.
 * Operations hold the read side of one lock; opening and closing the database take the write side.
 *
 * <p>After a database failure, all operations fail until the database is reopened: when a log is
 * opened, or within a second if a space is open. Logs must then be opened again, while spaces stay
 * valid unless the database has lost one of their writes.
 */
final class RocksEngine implements StorageEngine, KeyValueSpaces, DiskSpace, CheckableStorage {
    /** The advice to the operator when RocksDB finds damaged data. */
    static final String REMEDY =
            "other data in the database is still served; restore the log from a backup or another"
                    + " copy, and check the disk";

    /** Makes {@link #enter} accept a database that was reopened. */
    static final int ANY_GENERATION = -1;

    private static final Logger LOG = LoggerFactory.getLogger(RocksEngine.class);
    private static final long SPACE_CHECK_INTERVAL_NANOS = 200_000_000L;
    private static final long MAINTENANCE_INTERVAL_NANOS = 1_000_000_000L;
    private static final long RECLAIM_INTERVAL_NANOS = 10_000_000_000L;
    private static final Set<Durability> LEVELS =
            Set.of(Durability.MEMORY, Durability.OS, Durability.DISK);

    private final DatabaseFiles files;
    private final Clock clock;
    private final RocksSettings settings;
    private final EngineMetrics metrics;
    private final List<Registration> gauges;
    private final ReentrantReadWriteLock life = new ReentrantReadWriteLock();
    private final Map<LogId, LogEntry> logs = new ConcurrentHashMap<>();
    private final Map<String, RocksSpace> spaces = new ConcurrentHashMap<>();
    private final AtomicLong lastNumber = new AtomicLong();
    private final WriteRound round = new WriteRound();
    private final DiskReclaimer reclaimer;
    private volatile List<Registration> tasks = List.of();
    private @Nullable Database database;
    private volatile @Nullable IOException failure;
    private volatile boolean closed;
    private volatile boolean merging = true;
    private int generation;
    private boolean roomKnown;
    private long roomNanos;

    RocksEngine(DatabaseFiles files, RocksSettings settings, Clock clock, Metrics metrics) {
        this.files = files;
        this.clock = clock;
        this.settings = settings;
        this.metrics = EngineMetrics.of(metrics);
        reclaimer = new DiskReclaimer(files);
        gauges =
                List.of(
                        metrics.gauge(
                                "mortise_storage_rocksdb_memory_bytes",
                                "Memory of RocksDB's write buffers and block cache",
                                () -> sample(Database::memoryBytes)),
                        metrics.gauge(
                                "mortise_storage_rocksdb_disk_bytes",
                                "Bytes of RocksDB's tables on disk",
                                () -> sample(Database::diskBytes)),
                        metrics.gauge(
                                "mortise_storage_rocksdb_written_bytes",
                                "Bytes that RocksDB wrote since it was opened: log and tables",
                                () -> sample(Database::writtenBytes)),
                        metrics.gauge(
                                "mortise_storage_rocksdb_log_forces",
                                "Forces of RocksDB's write-ahead log since it was opened",
                                () -> sample(Database::forces)));
    }

    @FunctionalInterface
    private interface Sample {
        long of(Database database) throws RocksDBException;
    }

    /** Returns a statistic of the database, or 0 if the database is not available. */
    private double sample(Sample sample) {
        if (!life.readLock().tryLock()) {
            return 0;
        }
        try {
            Database open = database;
            return open == null ? 0 : sample.of(open);
        } catch (RocksDBException failed) {
            return 0;
        } finally {
            life.readLock().unlock();
        }
    }

    /** Opens the database if it exists, and starts the background tasks. */
    void start(Scheduler scheduler) throws IOException {
        if (files.present()) {
            openDatabase();
        }
        tasks =
                List.of(
                        scheduler.repeat(this::reopenForSpaces, MAINTENANCE_INTERVAL_NANOS),
                        scheduler.repeat(
                                () -> maintain("force", Database::forceMark),
                                MAINTENANCE_INTERVAL_NANOS),
                        scheduler.repeat(
                                () ->
                                        maintain(
                                                "compaction",
                                                open -> reclaimer.compact(open, logs.values())),
                                RECLAIM_INTERVAL_NANOS));
    }

    /** Reopens a failed database for its spaces, because their users open them only once. */
    private void reopenForSpaces() {
        if (failure != null && !spaces.isEmpty()) {
            try {
                openDatabase();
            } catch (IOException stillFailing) {
                // The users of the spaces report the cause, unless another thread has succeeded.
                life.readLock().lock();
                try {
                    if (database == null) {
                        failure = stillFailing;
                    }
                } finally {
                    life.readLock().unlock();
                }
            } catch (IllegalStateException engineClosed) {
                // Nothing is left to reopen.
            }
        }
    }

    @FunctionalInterface
    private interface Maintenance {
        void run(Database database) throws RocksDBException, IOException;
    }

    /** Runs a task if the database is available. An error of RocksDB makes it fail. */
    private void maintain(String what, Maintenance task) {
        life.readLock().lock();
        try {
            if (database != null && failure == null) {
                task.run(database);
            }
        } catch (RocksDBException cause) {
            if (!closed) {
                markFailed(what, cause);
            }
        } catch (IOException cause) {
            LOG.warn("Storage engine rocksdb skips a {}", what, cause);
        } finally {
            life.readLock().unlock();
        }
    }

    /**
     * Returns true if the database is open and stays so. Otherwise cancels its compaction, which
     * would delay the write lock.
     */
    private boolean keepOrCancel() {
        life.readLock().lock();
        try {
            if (database != null && (failure != null || closed)) {
                database.cancelCompaction();
                return false;
            }
            return database != null;
        } finally {
            life.readLock().unlock();
        }
    }

    /** Opens the database if it is not open, or reopens it after a failure. */
    private void openDatabase() throws IOException {
        if (keepOrCancel()) {
            return;
        }
        life.writeLock().lock();
        try {
            requireOpen();
            if (database == null || failure != null) {
                closeDatabase();
                files.loadLibrary();
                database = new Database(files, settings, merging);
                readLogs(database);
                long recovered = database.sequence();
                spaces.values().forEach(space -> space.reopened(recovered));
                failure = null;
                generation++;
                reclaimer.opened();
            }
        } catch (RocksDBException failed) {
            closeDatabase();
            throw new IOException(
                    "RocksDB in 'db' cannot be opened: "
                            + failed.getMessage()
                            + "; all logs of this engine are unavailable; check the disk, or"
                            + " restore the engine's directory from a backup",
                    failed);
        } finally {
            life.writeLock().unlock();
        }
    }

    private void closeDatabase() {
        Database open = database;
        database = null;
        if (open != null) {
            open.close();
        }
    }

    private void readLogs(Database open) throws RocksDBException {
        logs.values().forEach(entry -> entry.bounds = null);
        // Dropping a table can drop a tombstone, so a new log must not reuse a deleted log's keys.
        lastNumber.accumulateAndGet(open.highestNumberInTables(), Math::max);
        try (RocksIterator each = open.rocks.newIterator(open.logs())) {
            for (each.seekToFirst(); each.isValid(); each.next()) {
                if (!Database.isFormat(each.key())) {
                    LogBounds bounds = LogBounds.decode(each.value());
                    logs.computeIfAbsent(Keys.logId(each.key()), LogEntry::new).bounds = bounds;
                    lastNumber.accumulateAndGet(bounds.number(), Math::max);
                }
            }
            each.status();
        }
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the storage engine rocksdb is closed");
        }
    }

    // Methods for logs and spaces.

    /**
     * Returns the database, and keeps it open until {@link #leave} is called.
     *
     * @param since the database generation in which the log or snapshot was opened, or {@link
     *     #ANY_GENERATION}
     * @throws LogFailedException if the database has failed since then
     */
    @SuppressWarnings("LockNotBeforeTry") // unlocked by leave()
    Database enter(int since, String user) throws IOException {
        life.readLock().lock();
        Database open = database;
        IOException failed = failure;
        if (open != null && failed == null && (since == generation || since == ANY_GENERATION)) {
            return open;
        }
        life.readLock().unlock();
        requireOpen();
        IOException cause = failed == null ? new IOException("it has been reopened since") : failed;
        throw new LogFailedException(
                user
                        + " is unavailable until it is reopened, which the broker does"
                        + " automatically: RocksDB in 'db' failed: "
                        + cause.getMessage(),
                cause);
    }

    /** Releases the lock that {@link #enter} took. */
    void leave() {
        life.readLock().unlock();
    }

    /** Like {@link #enter}, but first opens or reopens the database if necessary. */
    @SuppressWarnings("LockNotBeforeTry") // unlocked by leave()
    Database enterReopening() throws IOException {
        while (true) {
            life.readLock().lock();
            Database open = database;
            if (open != null && failure == null) {
                return open;
            }
            life.readLock().unlock();
            openDatabase();
        }
    }

    /**
     * Returns the database generation, which increases at each opening. Call it between {@link
     * #enter} and {@link #leave}.
     */
    int generation() {
        return generation;
    }

    DiskReclaimer reclaimer() {
        return reclaimer;
    }

    EngineMetrics metrics() {
        return metrics;
    }

    /**
     * Returns the exception to throw for a RocksDB error, and marks the database as failed unless a
     * read has met damaged data.
     */
    IOException failed(String what, RocksDBException cause) {
        if (corrupt(cause) && (database == null || !database.isStopped())) {
            return new CorruptLogException(
                    what + ", RocksDB in 'db': " + cause.getMessage() + "; " + REMEDY,
                    "db",
                    -1,
                    -1);
        }
        return markFailed(what, cause);
    }

    private IOException markFailed(String what, RocksDBException cause) {
        if (corrupt(cause) && merging) {
            merging = false;
            LOG.error(
                    "RocksDB cannot merge a damaged table, and continues without merges: reads get"
                        + " slower, little space is freed, and writes will eventually be refused."
                        + " Run 'mortise storage check'");
        }
        var problem =
                new IOException(
                        what
                                + ": RocksDB in 'db' failed: "
                                + message(cause)
                                + "; acknowledged records are kept, and the engine's logs will be"
                                + " reopened; if it fails again, check the disk",
                        cause);
        if (failure == null) {
            failure = problem;
            LOG.error(
                    "Storage engine rocksdb failed; its logs are unavailable until the broker has"
                            + " reopened them",
                    problem);
        }
        return problem;
    }

    /**
     * Returns true if the error reports damaged bytes in a table or the write-ahead log. Other data
     * is not affected.
     */
    static boolean corrupt(RocksDBException cause) {
        Status status = cause.getStatus();
        return status != null && status.getCode() == Status.Code.Corruption;
    }

    /** Returns the message of an error that reports damaged bytes, and throws any other error. */
    static String requireDamage(RocksDBException cause) throws RocksDBException {
        if (!corrupt(cause)) {
            throw cause;
        }
        return message(cause);
    }

    static String message(RocksDBException cause) {
        Status status = cause.getStatus();
        boolean full = status != null && status.getSubCode() == Status.SubCode.NoSpace;
        return full ? "No space left on device" : String.valueOf(cause.getMessage());
    }

    /** Makes the changes written so far as durable as {@code level} requires. */
    void settle(Database open, Durability level, String what) throws IOException {
        try {
            open.flush(level == Durability.DISK);
        } catch (RocksDBException cause) {
            throw failed(what, cause);
        }
    }

    @Override
    public long bytesAboveReserve() throws IOException {
        return files.usableBytes() - settings.reserveBytes();
    }

    /**
     * Called before each append. The first append of a round checks the free disk space, unless it
     * was checked recently, because RocksDB stops permanently when the disk is full.
     */
    void beforeAppend(Durability level, String log, long offset) throws IOException {
        long now = clock.nanoTime();
        if (!round.isAppending() && (!roomKnown || now - roomNanos >= SPACE_CHECK_INTERVAL_NANOS)) {
            roomKnown = false;
            long usable = files.usableBytes();
            if (usable < settings.reserveBytes()) {
                throw new IOException(
                        "log "
                                + log
                                + ": an append at offset "
                                + offset
                                + " to 'db' is refused: No space left on device: "
                                + usable
                                + " bytes are free, reserveBytes is "
                                + settings.reserveBytes()
                                + "; free space, and appends will be accepted again");
            }
            roomKnown = true;
            roomNanos = now;
        }
        round.appending(generation, level);
    }

    void appendFailed() {
        round.failed();
    }

    @Override
    public List<StorageProblem> check() throws IOException {
        if (!files.present()) {
            return List.of();
        }
        List<StorageProblem> problems = new DatabaseCheck(this).run(logs.values());
        if (problems.isEmpty()) {
            // The newest batches were verified in memory. This replaces their unverified copy in
            // the write-ahead log. After damage, a new table could start a merge that fails.
            maintain("check", Database::writeTables);
        }
        return problems;
    }

    // Logs.

    @Override
    public Set<Durability> durabilities() {
        return LEVELS;
    }

    static void requireLevel(String log, LogConfig config) {
        if (!LEVELS.contains(config.durability())) {
            throw new IllegalArgumentException(
                    "log "
                            + log
                            + " requests durability "
                            + config.durability()
                            + ", but the storage engine rocksdb supports only "
                            + LEVELS);
        }
    }

    @Override
    public List<LogId> logs() {
        return logs.values().stream()
                .filter(entry -> entry.bounds != null)
                .map(entry -> entry.id)
                .toList();
    }

    @Override
    public LogStorage openLog(LogId id, int leaderEpoch, LogConfig config) throws IOException {
        requireLevel(id.toString(), config);
        Database open = enterReopening();
        LogEntry entry = lockedEntry(id);
        try {
            if (entry.open) {
                throw new IllegalStateException("log " + id + " is already open");
            }
            LogBounds bounds = entry.bounds;
            if (bounds == null) {
                bounds = create(open, id, config);
                entry.bounds = bounds;
            }
            entry.leaderEpoch = Math.max(entry.leaderEpoch, leaderEpoch);
            var log = RocksLog.load(this, open, entry, bounds, config);
            entry.open = true;
            return log;
        } catch (RocksDBException cause) {
            throw failed("log " + id, cause);
        } finally {
            entry.lock.unlock();
            leave();
        }
    }

    @SuppressWarnings("LockNotBeforeTry") // the caller unlocks
    private LogEntry lockedEntry(LogId id) {
        while (true) {
            LogEntry entry = logs.computeIfAbsent(id, LogEntry::new);
            entry.lock.lock();
            if (!entry.gone) {
                return entry;
            }
            entry.lock.unlock();
        }
    }

    private LogBounds create(Database open, LogId id, LogConfig config)
            throws RocksDBException, IOException {
        long start = config.startOffset();
        var bounds = new LogBounds(lastNumber.incrementAndGet(), start, start, start);
        try (var batch = new WriteBatch()) {
            batch.put(open.logs(), Keys.of(id), bounds.encode());
            open.write(batch);
        }
        settle(open, config.durability(), "log " + id);
        return bounds;
    }

    @Override
    public void deleteLog(LogId id) throws IOException {
        LogEntry entry = logs.get(id);
        if (entry == null) {
            return;
        }
        Database open = enterReopening();
        entry.lock.lock();
        try (var batch = new WriteBatch()) {
            if (entry.open) {
                throw new IllegalStateException("log " + id + " is open and cannot be deleted");
            }
            LogBounds bounds = entry.bounds;
            if (bounds != null) {
                byte[] first = Keys.of(bounds.number(), 0);
                byte[] last = Keys.of(bounds.number() + 1, 0);
                batch.delete(open.logs(), Keys.of(entry.id));
                batch.deleteRange(open.extents(), first, last);
                batch.deleteRange(open.data(), first, last);
                open.write(batch);
                open.flush(true);
                entry.bounds = null;
                reclaimer.deleted(open, first, last);
            }
            entry.gone = true;
            logs.remove(id, entry);
        } catch (RocksDBException cause) {
            throw failed("log " + id, cause);
        } finally {
            entry.lock.unlock();
            leave();
        }
    }

    @Override
    public void flush() throws IOException {
        if (round.needsFlush()) {
            flush(false);
        }
    }

    @Override
    public void force() throws IOException {
        if (round.needsForce()) {
            flush(true);
            metrics.forces().add(1);
        }
    }

    private void flush(boolean force) throws IOException {
        life.readLock().lock();
        try {
            requireOpen();
            Database open = database;
            IOException failed = failure;
            if (failed != null || open == null) {
                round.failed();
                throw new IOException(
                        "RocksDB in 'db' failed and is unavailable until a log is reopened, which"
                                + " the broker does automatically"
                                + (failed == null ? "" : ": " + failed.getMessage()),
                        failed);
            }
            if (round.predates(generation)) {
                round.failed();
                throw new IOException(
                        "RocksDB in 'db' failed and was reopened during a write, which may be lost"
                                + " and is not acknowledged");
            }
            open.flush(force);
            round.flushed(force);
        } catch (RocksDBException cause) {
            round.failed();
            throw failed(force ? "force" : "flush", cause);
        } finally {
            life.readLock().unlock();
        }
    }

    // Spaces.

    @Override
    public KeyValueSpace openSpace(String name) throws IOException {
        byte[] prefix = RocksSpace.prefix(name);
        enterReopening();
        try {
            var space = new RocksSpace(this, name, prefix);
            if (spaces.putIfAbsent(name, space) != null) {
                throw new IllegalStateException("space " + name + " is already open");
            }
            return space;
        } finally {
            leave();
        }
    }

    void closed(RocksSpace space) {
        spaces.remove(space.name(), space);
    }

    @Override
    public void deleteSpace(String name) throws IOException {
        byte[] prefix = RocksSpace.prefix(name);
        if (spaces.containsKey(name)) {
            throw new IllegalStateException("space " + name + " is open and cannot be deleted");
        }
        Database open = enterReopening();
        try (var batch = new WriteBatch()) {
            batch.deleteRange(open.spaces(), prefix, RocksSpace.after(prefix));
            open.write(batch);
            open.flush(true);
        } catch (RocksDBException cause) {
            throw failed("space " + name, cause);
        } finally {
            leave();
        }
    }

    @Override
    public boolean persistent() {
        return true;
    }

    /**
     * Waits for running operations and closes the database. All data is first written to tables,
     * where damage affects one block instead of all later writes.
     */
    @Override
    public void close() throws IOException {
        closed = true;
        tasks.forEach(Registration::close);
        gauges.forEach(Registration::close);
        keepOrCancel();
        life.writeLock().lock();
        try {
            Database open = database;
            if (open != null && failure == null) {
                open.flush(true);
                open.forceMark();
                open.writeTables();
            }
        } catch (RocksDBException cause) {
            throw new IOException(
                    "RocksDB in 'db' could not be closed cleanly: "
                            + message(cause)
                            + "; acknowledged records are kept; check the disk",
                    cause);
        } finally {
            closeDatabase();
            life.writeLock().unlock();
        }
    }
}
