// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.rocksdb;

import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.OffsetOutOfRangeException;

import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A log stored in RocksDB. Every modification holds {@code shape} throughout. {@code lock} guards
 * the changes that readers must see atomically: bounds, extents and the removal of batches. A
 * reader creates a cursor, which has a fixed view of the database, under {@code lock}, and reads
 * outside it.
 */
final class RocksLog implements LogStorage {
    private static final Logger LOG = LoggerFactory.getLogger(RocksLog.class);

    private final RocksEngine engine;
    private final int generation;
    private final LogEntry entry;
    private final String name;
    private final long number;
    private final ReentrantLock shape = new ReentrantLock();
    private final ReentrantLock lock = new ReentrantLock();
    private volatile LogConfig config;
    private volatile LogExtents extents;
    private volatile long startOffset;
    private volatile long endOffset;
    private volatile boolean open = true;

    private RocksLog(
            RocksEngine engine,
            LogEntry entry,
            LogBounds bounds,
            LogConfig config,
            LogExtents extents,
            long endOffset) {
        this.engine = engine;
        this.generation = engine.generation();
        this.entry = entry;
        this.name = entry.id.toString();
        this.number = bounds.number();
        this.config = config;
        this.extents = extents;
        this.startOffset = bounds.start();
        this.endOffset = endOffset;
    }

    /** Opens a log by reading its sealed extents and the headers of the batches after them. */
    static RocksLog load(
            RocksEngine engine,
            Database database,
            LogEntry entry,
            LogBounds bounds,
            LogConfig config)
            throws RocksDBException {
        var sealed = new ArrayList<LogExtent>();
        byte[] first = Keys.of(bounds.number(), 0);
        try (RocksIterator each = database.rocks.newIterator(database.extents())) {
            for (each.seek(first); of(each, bounds.number()); each.next()) {
                long base = ByteBuffer.wrap(each.key()).getLong(Long.BYTES);
                sealed.add(LogExtents.decode(base, each.value()));
            }
            each.status();
        }
        var extents = new LogExtents(bounds.base(), sealed);
        long end = Math.max(bounds.end(), extents.growingBase());
        try (var walk = new BatchHeaderIterator(database, bounds.number(), extents.growingBase())) {
            for (; walk.isValid(); walk.next()) {
                end = Math.max(end, walk.lastOffset() + 1);
                extents.add(walk.sizeInBytes(), walk.lastOffset() + 1, walk.maxTimestamp());
            }
        } catch (RocksDBException cause) {
            String damage = RocksEngine.requireDamage(cause);
            LOG.error(
                    "Log {} is in or next to a damaged block of RocksDB; 'mortise storage check'"
                            + " names the unreadable offsets: {}",
                    entry.id,
                    damage);
            end = Math.max(end, BatchCursor.endOffset(database, bounds));
            extents = new LogExtents(bounds.base(), sealed);
            try (var cursor =
                    new BatchCursor(
                            database, entry.id, bounds.number(), extents.growingBase(), end)) {
                addIntact(cursor, end, extents);
            }
        }
        extents.end(end);
        return new RocksLog(engine, entry, bounds, config, extents, end);
    }

    private static void addIntact(BatchCursor cursor, long end, LogExtents extents)
            throws RocksDBException {
        while (cursor.position() < end) {
            try {
                byte[] batch = cursor.next();
                if (batch != null) {
                    extents.add(
                            batch.length,
                            cursor.position(),
                            BatchHeader.maxTimestamp(ByteBuffer.wrap(batch), 0));
                }
            } catch (CorruptLogException damaged) {
                // The range keeps its offsets, and each read of it is refused.
            }
        }
    }

    private static boolean of(RocksIterator each, long number) {
        return each.isValid() && ByteBuffer.wrap(each.key()).getLong() == number;
    }

    private Database enter() throws IOException {
        requireOpen();
        return engine.enter(generation, "log " + name);
    }

    private void requireOpen() {
        if (!open) {
            throw new IllegalStateException("log " + name + " is closed");
        }
    }

    private IOException failed(RocksDBException cause) {
        return engine.failed("log " + name + ", at offset " + endOffset, cause);
    }

    // Appending.

    @Override
    public void append(int epoch, long baseOffset, long end, ByteBuffer batches)
            throws IOException {
        try {
            write(epoch, baseOffset, end, batches);
        } catch (IOException failure) {
            engine.appendFailed();
            throw failure;
        }
    }

    private void write(int epoch, long baseOffset, long end, ByteBuffer batches)
            throws IOException {
        Database database = enter();
        shape.lock();
        try (var changes = new WriteBatch()) {
            check(epoch, baseOffset, end, batches);
            engine.beforeAppend(config.durability(), name, endOffset);
            LogExtents grown = put(database, changes, batches);
            // The end is stored apart from the batches, so that it survives damage to the last one.
            var bounds = new LogBounds(number, startOffset, grown.firstBase(), end);
            changes.put(database.logs(), Keys.of(entry.id), bounds.encode());
            database.write(changes);
            entry.bounds = bounds;
            entry.leaderEpoch = epoch;
            extents = grown;
            endOffset = end;
            engine.metrics().appendedBytes().add(batches.remaining());
        } catch (RocksDBException cause) {
            throw failed(cause);
        } finally {
            shape.unlock();
            engine.leave();
        }
    }

    private void check(int epoch, long baseOffset, long end, ByteBuffer batches) {
        if (epoch < entry.leaderEpoch) {
            throw new IllegalArgumentException(
                    "log "
                            + name
                            + " has leader epoch "
                            + entry.leaderEpoch
                            + ", but the append has the older epoch "
                            + epoch);
        }
        Batches.checkAppend(name, endOffset, baseOffset, end, batches);
    }

    /** Adds batches to {@code changes}, and returns the resulting extents. */
    private LogExtents put(Database database, WriteBatch changes, ByteBuffer batches)
            throws RocksDBException {
        LogExtents grown = extents.copy();
        for (int at = batches.position(); at < batches.limit(); ) {
            int size = BatchHeader.sizeInBytes(batches, at);
            if (grown.full(size, config.extentBytes())) {
                seal(database, changes, grown);
            }
            putBatch(database, changes, batches, at, size);
            long last = BatchHeader.lastOffset(batches, at);
            grown.add(size, last + 1, BatchHeader.maxTimestamp(batches, at));
            at += size;
        }
        return grown;
    }

    private void seal(Database database, WriteBatch changes, LogExtents grown)
            throws RocksDBException {
        LogExtent sealed = grown.seal();
        byte[] key = Keys.of(number, sealed.baseOffset());
        changes.put(database.extents(), key, LogExtents.encode(sealed));
    }

    private void putBatch(
            Database database, WriteBatch changes, ByteBuffer batches, int at, int size)
            throws RocksDBException {
        byte[] value = new byte[size];
        batches.get(at, value);
        byte[] key = Keys.of(number, BatchHeader.lastOffset(batches, at));
        changes.put(database.data(), key, value);
    }

    // Reading.

    @Override
    public LogSlice read(long offset, long limit, int maxBytes) throws IOException {
        Database database = enter();
        try {
            BatchCursor each;
            long end;
            lock.lock();
            try {
                end = endOffset;
                checkRange(offset, end);
                each = new BatchCursor(database, entry.id, number, offset, end);
            } finally {
                lock.unlock();
            }
            try (each) {
                // The log may have been closed and deleted before the cursor was created.
                requireOpen();
                LogSlice slice = collect(each, offset, Math.min(limit, end), maxBytes);
                return each.isConsistent() ? slice : readLocked(database, offset, limit, maxBytes);
            }
        } catch (RocksDBException cause) {
            throw unreadable(offset, cause);
        } finally {
            engine.leave();
        }
    }

    /** Repeats a read near damage, where a cursor would see concurrent removals of batches. */
    private LogSlice readLocked(Database database, long offset, long limit, int maxBytes)
            throws IOException, RocksDBException {
        lock.lock();
        try {
            long end = endOffset;
            checkRange(offset, end);
            try (var each = new BatchCursor(database, entry.id, number, offset, end)) {
                LogSlice slice = collect(each, offset, Math.min(limit, end), maxBytes);
                requireOpen();
                return slice;
            }
        } finally {
            lock.unlock();
        }
    }

    private void checkRange(long offset, long end) throws OffsetOutOfRangeException {
        if (offset < startOffset || offset > end) {
            throw new OffsetOutOfRangeException(
                    "log "
                            + name
                            + ": offset "
                            + offset
                            + " is outside the log's range of "
                            + startOffset
                            + " to "
                            + end);
        }
    }

    /** Returns the batches up to the limits, or up to a damaged range after the first batch. */
    private LogSlice collect(BatchCursor each, long offset, long limit, int maxBytes)
            throws RocksDBException, CorruptLogException {
        var batches = new ArrayList<byte[]>();
        long base = offset;
        long next = Math.max(offset, limit);
        int bytes = 0;
        try {
            for (byte[] batch = each.next(); batch != null; batch = each.next()) {
                long first = ByteBuffer.wrap(batch).getLong(BatchHeader.BASE_OFFSET);
                if (first >= limit || (bytes > 0 && bytes + batch.length > maxBytes)) {
                    break;
                }
                base = batches.isEmpty() ? first : base;
                next = each.position();
                bytes += batch.length;
                batches.add(batch);
            }
        } catch (CorruptLogException damaged) {
            if (batches.isEmpty()) {
                engine.metrics().corrupt().add(1);
                throw damaged;
            }
        }
        return batches.isEmpty()
                ? RocksSlice.empty(offset, next)
                : RocksSlice.of(base, next, batches, bytes);
    }

    /** Returns the exception for a failed read, which does not mark the database as failed. */
    private IOException unreadable(long offset, RocksDBException cause) {
        return new IOException(
                "log "
                        + name
                        + ", RocksDB in 'db', read at offset "
                        + offset
                        + ": "
                        + RocksEngine.message(cause)
                        + "; the read can be retried; check the disk",
                cause);
    }

    @Override
    public long startOffset() {
        return startOffset;
    }

    @Override
    public long endOffset() {
        return endOffset;
    }

    @Override
    public List<LogExtent> extents() {
        return extents.list();
    }

    @Override
    public void configure(LogConfig value) {
        RocksEngine.requireLevel(name, value);
        config = value;
    }

    // Truncating and advancing the start offset.

    @Override
    public void truncate(long offset) throws IOException {
        Database database = enter();
        shape.lock();
        try (var changes = new WriteBatch()) {
            if (offset >= endOffset) {
                return;
            }
            long cut = cutAt(database, offset);
            LogExtents left = extents.copy();
            left.cut(cut);
            long base = left.growingBase();
            measure(database, left, cut);
            byte[] past = Keys.of(number + 1, 0);
            changes.deleteRange(database.data(), Keys.of(number, offset), past);
            changes.deleteRange(database.extents(), Keys.of(number, base), past);
            apply(database, changes, left, Math.min(startOffset, cut), cut);
        } catch (RocksDBException cause) {
            throw failed(cause);
        } finally {
            shape.unlock();
            engine.leave();
        }
    }

    /**
     * Returns the log's end offset after removing all batches whose last offset is at or after
     * {@code offset}.
     */
    private long cutAt(Database database, long offset) throws RocksDBException {
        try (var walk = new BatchHeaderIterator(database, number, offset)) {
            return walk.isValid() ? Math.min(offset, walk.baseOffset()) : offset;
        }
    }

    /** Adds the stored batches below offset {@code cut} to the active extent of {@code left}. */
    private void measure(Database database, LogExtents left, long cut) throws RocksDBException {
        try (var walk = new BatchHeaderIterator(database, number, left.growingBase())) {
            for (; walk.isValid() && walk.lastOffset() < cut; walk.next()) {
                left.add(walk.sizeInBytes(), walk.lastOffset() + 1, walk.maxTimestamp());
            }
        }
        left.end(cut);
    }

    /** Writes the changes together with the resulting bounds, and publishes both to readers. */
    private void apply(
            Database database, WriteBatch changes, LogExtents shaped, long start, long end)
            throws RocksDBException, IOException {
        var bounds = new LogBounds(number, start, shaped.firstBase(), end);
        changes.put(database.logs(), Keys.of(entry.id), bounds.encode());
        lock.lock();
        try {
            database.write(changes);
            extents = shaped;
            startOffset = start;
            endOffset = end;
            entry.bounds = bounds;
        } finally {
            lock.unlock();
        }
        engine.settle(database, config.durability(), "log " + name);
    }

    @Override
    public void advanceStart(long offset) throws IOException {
        Database database = enter();
        shape.lock();
        try (var changes = new WriteBatch()) {
            long start = Math.min(offset, endOffset);
            if (start <= startOffset) {
                return;
            }
            LogExtents left = extents.copy();
            left.dropBelow(start);
            byte[] first = Keys.of(number, 0);
            byte[] kept = Keys.of(number, left.firstBase());
            boolean deletes = left.firstBase() > extents.firstBase();
            if (deletes) {
                changes.deleteRange(database.data(), first, kept);
                changes.deleteRange(database.extents(), first, kept);
            }
            apply(database, changes, left, start, endOffset);
            if (deletes) {
                engine.reclaimer().deleted(database, first, kept);
            }
        } catch (RocksDBException cause) {
            throw failed(cause);
        } finally {
            shape.unlock();
            engine.leave();
        }
    }

    // Replacing.

    @Override
    public void replace(long from, long to, List<ByteBuffer> batches) throws IOException {
        Batches.checkReplacement(name, from, to, batches);
        Database database = enter();
        try {
            boolean done = from == to;
            while (!done) {
                List<LogExtent> old = sealed(database, from, to);
                done = swap(database, old, from, to, batches);
            }
        } catch (RocksDBException cause) {
            throw failed(cause);
        } finally {
            engine.leave();
        }
    }

    /**
     * Returns the extents that overlap the range, after sealing the active extent if it is one of
     * them.
     */
    private List<LogExtent> sealed(Database database, long from, long to) throws RocksDBException {
        shape.lock();
        try (var changes = new WriteBatch()) {
            if (from < extents.firstBase() || to > endOffset) {
                throw new IllegalArgumentException(
                        "log "
                                + name
                                + " holds offsets "
                                + extents.firstBase()
                                + " to "
                                + endOffset
                                + ", so offsets "
                                + from
                                + " to "
                                + to
                                + " cannot be replaced");
            }
            if (extents.growsBelow(to)) {
                LogExtents grown = extents.copy();
                grown.end(endOffset);
                seal(database, changes, grown);
                database.write(changes);
                extents = grown;
            }
            return extents.within(from, to);
        } finally {
            shape.unlock();
        }
    }

    /**
     * Computes the new extents outside the lock and applies the replacement. Returns false if
     * retention or truncation changed the old extents in the meantime.
     */
    private boolean swap(
            Database database, List<LogExtent> old, long from, long to, List<ByteBuffer> batches)
            throws RocksDBException, IOException {
        var fresh =
                new ReplacementExtents(
                        name, old.getFirst().baseOffset(), config.extentBytes(), from, to);
        try (var walk = new BatchHeaderIterator(database, number, old.getFirst().baseOffset())) {
            fresh.measure(walk, batches, old.getLast().endOffset());
        }
        shape.lock();
        try (var changes = new WriteBatch()) {
            LogExtents swapped = extents.copy();
            if (!swapped.swap(old, fresh.extents())) {
                return false;
            }
            changes.deleteRange(database.data(), Keys.of(number, from), Keys.of(number, to));
            for (ByteBuffer run : batches) {
                for (int at = run.position(); at < run.limit(); ) {
                    int size = BatchHeader.sizeInBytes(run, at);
                    putBatch(database, changes, run, at, size);
                    at += size;
                }
            }
            changes.deleteRange(
                    database.extents(),
                    Keys.of(number, old.getFirst().baseOffset()),
                    Keys.of(number, old.getLast().endOffset()));
            for (LogExtent each : fresh.extents()) {
                byte[] key = Keys.of(number, each.baseOffset());
                changes.put(database.extents(), key, LogExtents.encode(each));
            }
            apply(database, changes, swapped, startOffset, endOffset);
            return true;
        } finally {
            shape.unlock();
        }
    }

    /** Closes the log. Its data stays in the database. */
    @Override
    public void close() {
        entry.lock.lock();
        try {
            if (open) {
                open = false;
                entry.open = false;
            }
        } finally {
            entry.lock.unlock();
        }
    }
}
