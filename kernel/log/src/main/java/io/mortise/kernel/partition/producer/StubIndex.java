// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition.producer;

import io.mortise.kernel.record.BatchStub;
import io.mortise.spi.record.BatchHeader;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The offsets of a log's stubs and the sizes of their bodies, in a bounded number of rows. Guarded
 * by the partition's lock.
 */
public final class StubIndex {
    private static final int MAX_ROWS = 256;

    private record Row(long base, long end, long bytes) {
        Row followedBy(Row next) {
            return new Row(base, next.end, bytes + next.bytes);
        }
    }

    private final List<Row> rows = new ArrayList<>(0);
    private long totalBytes;

    /** Notes the batch at {@code at}, whose offsets are assigned, if it is a stub. */
    public void add(ByteBuffer batches, int at) {
        if (!BatchStub.isStub(batches, at)) {
            return;
        }
        var row =
                new Row(
                        BatchHeader.baseOffset(batches, at),
                        BatchHeader.lastOffset(batches, at) + 1,
                        BatchStub.read(batches, at).length());
        boolean extendsLast = !rows.isEmpty() && rows.getLast().bytes < 2 * totalBytes / MAX_ROWS;
        rows.add(extendsLast ? rows.removeLast().followedBy(row) : row);
        totalBytes += row.bytes;
        if (rows.size() > MAX_ROWS) {
            mergeSmallestPair();
        }
    }

    private void mergeSmallestPair() {
        int smallest = 0;
        for (int i = 1; i < rows.size() - 1; i++) {
            smallest = pairBytes(i) < pairBytes(smallest) ? i : smallest;
        }
        rows.set(smallest, rows.get(smallest).followedBy(rows.remove(smallest + 1)));
    }

    private long pairBytes(int first) {
        return rows.get(first).bytes + rows.get(first + 1).bytes;
    }

    /** Returns the offset after the last stub that the log has ever had, or 0. */
    public long end() {
        return rows.isEmpty() ? 0 : rows.getLast().end;
    }

    /**
     * Returns the size of the bodies in a range, taking the records of a row to be equally large.
     */
    public long bytes(long from, long to) {
        long bytes = 0;
        for (Row row : rows) {
            double offsets = Math.max(0, (double) Math.min(to, row.end) - Math.max(from, row.base));
            bytes += (long) Math.ceil(offsets / (row.end - row.base) * row.bytes);
        }
        return bytes;
    }

    /** Drops the rows below an offset, except for the last one. */
    public void forgetBelow(long offset) {
        while (rows.size() > 1 && rows.getFirst().end <= offset) {
            totalBytes -= rows.removeFirst().bytes;
        }
    }

    int encodedBytes() {
        return rows.size() * 3 * Long.BYTES;
    }

    /** Writes no count, so this must be the last field of its file. */
    void encode(ByteBuffer target) {
        rows.forEach(it -> target.putLong(it.base).putLong(it.end).putLong(it.bytes));
    }

    static StubIndex decode(ByteBuffer source) {
        var index = new StubIndex();
        while (source.hasRemaining()) {
            index.rows.add(new Row(source.getLong(), source.getLong(), source.getLong()));
            index.totalBytes += index.rows.getLast().bytes;
        }
        return index;
    }
}
