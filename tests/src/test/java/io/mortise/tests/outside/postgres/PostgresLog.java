// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside.postgres;

import io.mortise.spi.LogId;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.storage.LogFailedException;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.OffsetOutOfRangeException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** An open log. It fails for good when the connection on which it was opened is lost. */
final class PostgresLog implements LogStorage {
    /** Holds copies, so it outlives every change of the log. */
    private record Slice(long baseOffset, long nextOffset, List<Part> parts) implements LogSlice {
        @Override
        public int sizeInBytes() {
            return parts.stream().mapToInt(Part::length).sum();
        }

        @Override
        public void close() {}
    }

    private final Database database;
    private final LogId id;
    private final long key;
    private final Metrics.Counter appendedBytes;
    private final Runnable onClose;
    private final LogOutline outline = new LogOutline();
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile int extentBytes;

    // Guarded by the database's lock.
    private long failuresAtOpen;
    private int epoch;

    PostgresLog(
            Database database,
            LogId id,
            long key,
            Metrics.Counter appendedBytes,
            Runnable onClose) {
        this.database = database;
        this.id = id;
        this.key = key;
        this.appendedBytes = appendedBytes;
        this.onClose = onClose;
    }

    void open(Database.Sql sql, int leaderEpoch, LogConfig config) throws SQLException {
        failuresAtOpen = database.failures();
        epoch = leaderEpoch;
        configure(config);
        load(sql);
    }

    private void load(Database.Sql sql) throws SQLException {
        LogExtent bounds =
                sql.query(
                                row -> new LogExtent(row.getLong(1), row.getLong(2), 0, -1),
                                "SELECT start_offset, min_end_offset FROM mortise_logs WHERE id ="
                                        + " ?",
                                key)
                        .getFirst();
        outline.reset(
                bounds.baseOffset(),
                bounds.endOffset(),
                sql.query(
                        row ->
                                new LogExtent(
                                        row.getLong(1),
                                        row.getLong(2),
                                        row.getLong(3),
                                        row.getLong(4)),
                        "SELECT extent, max(end_offset), sum(length(bytes)), max(max_timestamp)"
                            + " FROM mortise_batches WHERE log = ? GROUP BY extent ORDER BY extent",
                        key));
    }

    /**
     * Stores the offsets, since the batches no longer tell where the log ends, and loads the
     * result.
     */
    private boolean storeBounds(Database.Sql sql, long start, long end) throws SQLException {
        sql.execute(
                "UPDATE mortise_logs SET start_offset = ?, min_end_offset = ? WHERE id = ?",
                start,
                end,
                key);
        load(sql);
        return true;
    }

    private void requireUsable() throws IOException {
        if (closed.get()) {
            throw new IOException("log " + id + " is closed");
        } else if (database.failures() != failuresAtOpen) {
            throw new LogFailedException(
                    "log " + id + " must be opened again",
                    new IOException("the connection to PostgreSQL was lost"));
        }
    }

    private void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException("log " + id + ": " + problem);
        }
    }

    @Override
    public void append(int leaderEpoch, long baseOffset, long endOffset, ByteBuffer batches)
            throws IOException {
        List<Batch> split = Batch.split(batches);
        database.append(
                sql -> {
                    requireUsable();
                    require(leaderEpoch >= epoch, "the leader epoch is older than the last one");
                    long next = baseOffset;
                    for (Batch batch : split) {
                        require(batch.baseOffset() == next, "the batches are not consecutive");
                        next = batch.endOffset();
                    }
                    require(
                            baseOffset == endOffset() && next == endOffset,
                            "the offsets do not continue the log");
                    epoch = leaderEpoch;
                    for (Batch batch : split) {
                        long extent = outline.extentAtEnd(extentBytes);
                        batch.insert(sql, key, extent);
                        outline.appended(extent, batch);
                    }
                    return true;
                });
        appendedBytes.add(batches.remaining());
    }

    @Override
    public LogSlice read(long offset, long limit, int maxBytes) throws IOException {
        return database.read(
                sql -> {
                    requireUsable();
                    if (offset < startOffset() || offset > endOffset()) {
                        throw new OffsetOutOfRangeException(
                                "log %s has the offsets %d to %d, not %d"
                                        .formatted(id, startOffset(), endOffset(), offset));
                    }
                    List<Batch> found = Batch.select(sql, key, offset, limit, maxBytes);
                    return found.isEmpty()
                            ? new Slice(offset, Math.clamp(limit, offset, endOffset()), List.of())
                            : verified(found);
                });
    }

    /** Returns the batches before the first corrupt one, or throws if there are none. */
    private LogSlice verified(List<Batch> found) throws CorruptLogException {
        Batch first = found.getFirst();
        List<Batch> intact = found.stream().takeWhile(Batch::isIntact).toList();
        if (intact.isEmpty()) {
            throw new CorruptLogException(
                    "log %s is corrupt in %s at offset %d"
                            .formatted(id, Batch.TABLE, first.baseOffset()),
                    Batch.TABLE,
                    first.baseOffset(),
                    first.endOffset());
        }
        return new Slice(
                first.baseOffset(),
                intact.getLast().endOffset(),
                intact.stream()
                        .<LogSlice.Part>map(
                                it -> new LogSlice.Memory(it.bytes().asReadOnlyBuffer()))
                        .toList());
    }

    @Override
    public long startOffset() {
        return outline.startOffset();
    }

    @Override
    public long endOffset() {
        return outline.endOffset();
    }

    @Override
    public List<LogExtent> extents() {
        return outline.extents();
    }

    @Override
    public void configure(LogConfig config) {
        PostgresEngine.requireSupported(config);
        extentBytes = config.extentBytes();
    }

    @Override
    public void truncate(long offset) throws IOException {
        database.commit(
                sql -> {
                    requireUsable();
                    long end =
                            sql
                                    .query(
                                            row -> row.getLong(1),
                                            "DELETE FROM mortise_batches WHERE log = ? AND"
                                                    + " end_offset > ? RETURNING base_offset",
                                            key,
                                            offset)
                                    .stream()
                                    .reduce(Math.min(offset, endOffset()), Math::min);
                    return storeBounds(sql, startOffset(), Math.max(startOffset(), end));
                });
    }

    @Override
    public void advanceStart(long offset) throws IOException {
        database.commit(
                sql -> {
                    requireUsable();
                    long start = Math.clamp(offset, startOffset(), endOffset());
                    sql.execute(
                            "DELETE FROM mortise_batches WHERE log = ? AND end_offset <= ?",
                            key,
                            start);
                    return storeBounds(sql, start, endOffset());
                });
    }

    @Override
    public void replace(long from, long to, List<ByteBuffer> batches) throws IOException {
        List<Batch> split = batches.stream().flatMap(it -> Batch.split(it).stream()).toList();
        long next = from;
        for (Batch batch : split) {
            require(batch.baseOffset() >= next, "the batches are not ascending within the range");
            next = batch.endOffset();
        }
        require(next <= to, "the batches exceed the range");
        database.commit(
                sql -> {
                    requireUsable();
                    require(
                            from >= extents().getFirst().baseOffset() && to <= endOffset(),
                            "the range exceeds the log");
                    require(
                            isBoundary(sql, from) && isBoundary(sql, to),
                            "the range divides a batch");
                    sql.execute(
                            "DELETE FROM mortise_batches WHERE log = ? AND end_offset > ? AND"
                                    + " end_offset <= ?",
                            key,
                            from,
                            to);
                    for (Batch batch : split) {
                        batch.insert(sql, key, outline.extentAt(batch.baseOffset(), from));
                    }
                    return storeBounds(sql, startOffset(), endOffset());
                });
    }

    private boolean isBoundary(Database.Sql sql, long offset) throws SQLException {
        return Batch.select(sql, key, offset, offset, 1).isEmpty();
    }

    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            onClose.run();
        }
    }
}
