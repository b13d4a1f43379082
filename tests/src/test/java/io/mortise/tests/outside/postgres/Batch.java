// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside.postgres;

import io.mortise.spi.record.BatchHeader;

import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * One record batch, which is one row.
 *
 * @param crc covers all bytes, unlike the batch's own checksum
 */
record Batch(long baseOffset, long endOffset, long crc, ByteBuffer bytes) {
    static final String TABLE = "mortise_batches";
    private static final int MAX_ROWS = 1_000;

    /** Copies the batches of a buffer. Throws IllegalArgumentException unless they are whole. */
    static List<Batch> split(ByteBuffer buffer) {
        List<Batch> batches = new ArrayList<>();
        for (int at = buffer.position(); at < buffer.limit(); ) {
            int left = buffer.limit() - at;
            int size = left < BatchHeader.SIZE ? 0 : BatchHeader.sizeInBytes(buffer, at);
            if (size < BatchHeader.SIZE || size > left) {
                throw new IllegalArgumentException("the buffer ends within a batch");
            }
            ByteBuffer copy = ByteBuffer.allocate(size).put(0, buffer, at, size);
            batches.add(
                    new Batch(
                            BatchHeader.baseOffset(copy, 0),
                            BatchHeader.lastOffset(copy, 0) + 1,
                            checksum(copy),
                            copy));
            at += size;
        }
        return batches;
    }

    /** Returns unverified batches, with the meaning that the parameters have in a log's read. */
    static List<Batch> select(Database.Sql sql, long log, long offset, long limit, int maxBytes)
            throws SQLException {
        return sql.query(
                row ->
                        new Batch(
                                row.getLong(1),
                                row.getLong(2),
                                row.getLong(3),
                                ByteBuffer.wrap(row.getBytes(4))),
"""
SELECT base_offset, end_offset, crc, bytes FROM (
    SELECT *, sum(length(bytes)) OVER (ORDER BY end_offset ROWS UNBOUNDED PRECEDING) AS total
    FROM mortise_batches WHERE log = ? AND end_offset > ? ORDER BY end_offset LIMIT ?) AS next
WHERE base_offset < ? AND (total <= ? OR total = length(bytes)) ORDER BY end_offset
""",
                log,
                offset,
                Math.clamp(maxBytes / BatchHeader.SIZE, 1, MAX_ROWS),
                limit,
                maxBytes);
    }

    void insert(Database.Sql sql, long log, long extent) throws SQLException {
        byte[] content = new byte[bytes.remaining()];
        bytes.get(0, content);
        sql.execute(
                "INSERT INTO mortise_batches VALUES (?, ?, ?, ?, ?, ?, ?)",
                log,
                baseOffset,
                endOffset,
                extent,
                maxTimestamp(),
                crc,
                content);
    }

    long maxTimestamp() {
        return BatchHeader.maxTimestamp(bytes, 0);
    }

    boolean isIntact() {
        return checksum(bytes) == crc;
    }

    private static long checksum(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes.duplicate());
        return crc.getValue();
    }
}
