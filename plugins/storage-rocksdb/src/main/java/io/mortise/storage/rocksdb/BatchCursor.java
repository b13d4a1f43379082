// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.rocksdb;

import io.mortise.spi.LogId;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.CorruptLogException;

import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and verifies the batches of a log, and continues after damage. Not thread-safe.
 *
 * <p>A RocksDB iterator fails if any table has a bad block at or next after its position, even if
 * the wanted batch is intact in another table. The cursor then looks up one offset after the other.
 * A lookup skips the tables whose Bloom filter excludes the key, so it finds the intact batches.
 *
 * <p>The iterator has a fixed view of the database, but lookups see later changes. An explicit
 * snapshot is avoided, because releasing one makes RocksDB rewrite its oldest tables.
 */
final class BatchCursor implements AutoCloseable {
    /** Limits the lookups for one damaged range. A longer range is reported in parts. */
    private static final int MAX_DAMAGED_OFFSETS = 1 << 20;

    private static final Pattern TABLE = Pattern.compile("[0-9]+\\.sst");

    private final Database database;
    private final LogId log;
    private final long number;
    private final long end;
    private final RocksIterator each;
    private Access access = Access.SEEK;
    private long position;
    private boolean lookedUp;

    /** The RocksDB operation that reads the next batch. */
    private enum Access {
        SEEK,
        STEP,
        LOOK_UP
    }

    /** Creates a cursor over the offsets from {@code offset} to the log's {@code end}. */
    BatchCursor(Database database, LogId log, long number, long offset, long end) {
        this.database = database;
        this.log = log;
        this.number = number;
        this.end = end;
        position = offset;
        each = database.rocks.newIterator(database.data());
    }

    /**
     * Returns the end offset of a log that may be damaged.
     *
     * @throws RocksDBException if neither the last batch nor the bounds can give it
     */
    static long endOffset(Database database, LogBounds bounds) throws RocksDBException {
        try (RocksIterator last = database.rocks.newIterator(database.data())) {
            last.seekForPrev(Keys.of(bounds.number(), Long.MAX_VALUE));
            last.status();
            return Math.max(bounds.end(), lastOffset(last, bounds.number()) + 1);
        } catch (RocksDBException cause) {
            if (RocksEngine.corrupt(cause) && bounds.exactEnd()) {
                return bounds.end();
            }
            throw cause;
        }
    }

    /** Returns the offset in the iterator's key, or -1 if it is not at a batch of the log. */
    private static long lastOffset(RocksIterator at, long number) {
        if (!at.isValid()) {
            return -1;
        }
        ByteBuffer key = ByteBuffer.wrap(at.key());
        return key.getLong() == number ? key.getLong() : -1;
    }

    /** Returns true if all results so far are from the time when the cursor was created. */
    boolean isConsistent() {
        return !lookedUp;
    }

    /** Returns the offset after the last batch or damaged range. */
    long position() {
        return position;
    }

    /**
     * Returns the next batch, or null at the end.
     *
     * @throws CorruptLogException for a damaged range. The next call continues after it
     */
    byte @Nullable [] next() throws RocksDBException, CorruptLogException {
        if (position >= end) {
            return null;
        }
        if (access != Access.LOOK_UP) {
            try {
                return iterate();
            } catch (RocksDBException cause) {
                RocksEngine.requireDamage(cause);
                access = Access.LOOK_UP;
            }
        }
        return lookUp();
    }

    private byte @Nullable [] iterate() throws RocksDBException, CorruptLogException {
        if (access == Access.SEEK) {
            each.seek(Keys.of(number, position));
            access = Access.STEP;
        } else {
            each.next();
        }
        long last = lastOffset(each, number);
        if (last >= 0) {
            return verified(each.value(), last);
        }
        each.status();
        position = end;
        return null;
    }

    private byte @Nullable [] lookUp() throws RocksDBException, CorruptLogException {
        lookedUp = true;
        String damage = null;
        long firstFailed = Long.MAX_VALUE;
        long offset = position;
        for (; offset < end && offset - firstFailed < MAX_DAMAGED_OFFSETS; offset++) {
            try {
                byte[] batch = database.rocks.get(database.data(), Keys.of(number, offset));
                if (batch != null) {
                    // A lookup that failed within this batch was a false positive of a filter.
                    long base =
                            Batches.sound(batch, offset)
                                    ? BatchHeader.baseOffset(ByteBuffer.wrap(batch), 0)
                                    : position;
                    if (damage != null && firstFailed < base) {
                        throw skipTo(base, damage);
                    }
                    return verified(batch, offset);
                }
            } catch (RocksDBException cause) {
                damage = RocksEngine.requireDamage(cause);
                firstFailed = Math.min(firstFailed, offset);
            }
        }
        if (damage != null) {
            throw skipTo(offset, damage);
        }
        position = end;
        return null;
    }

    private byte[] verified(byte[] batch, long last) throws CorruptLogException {
        if (!Batches.sound(batch, last)) {
            throw skipTo(last + 1, "the batch fails its CRC or does not match its key");
        }
        position = last + 1;
        return batch;
    }

    /** Moves past a damaged range, and returns the exception that describes it. */
    private CorruptLogException skipTo(long next, String damage) {
        long from = position;
        position = next;
        access = Access.SEEK;
        return new CorruptLogException(
                "log %s, RocksDB in 'db', from offset %d to %d: %s; %s"
                        .formatted(log, from, next - 1, damage, RocksEngine.REMEDY),
                fileIn(damage),
                from,
                next);
    }

    /** Returns the table that a text names, or else the database's folder. */
    static String fileIn(String text) {
        Matcher table = TABLE.matcher(text);
        return table.find() ? "db/" + table.group() : "db";
    }

    @Override
    public void close() {
        each.close();
    }
}
