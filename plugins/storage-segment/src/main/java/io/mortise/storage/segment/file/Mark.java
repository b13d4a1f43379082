// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment.file;

import io.mortise.spi.runtime.StorageFile;
import io.mortise.storage.segment.file.ExtentFile.Name;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A record of which bytes of an unsealed extent file are valid. Marks are written in rotation to
 * the sectors after the file's header. Bytes that no mark covers are never treated as data, because
 * they may be left from a torn write or from earlier content of the file. Positions are relative to
 * {@link ExtentFile#DATA}.
 *
 * @param sequence the mark's sequence number in this file, which determines its sector
 * @param follows true if the log before this extent was durable when the mark was written, so that
 *     data missing there counts as damage
 * @param settled bytes below this position were acknowledged as durable, in this file or in the
 *     commit log, so that data missing there counts as damage
 * @param durable bytes below this position were durable in this file when the mark was written,
 *     except for ranges that are in the commit log
 * @param from the position of the first byte that was written since then
 * @param to the position after the last byte that was written since then
 * @param crc the CRC of the bytes from {@code from} to {@code to}
 * @param epochs the leader epochs of all batches of the extent, wherever they are stored
 */
public record Mark(
        long sequence,
        boolean follows,
        int settled,
        int durable,
        int from,
        int to,
        int crc,
        EpochRuns epochs) {
    private static final int SECTOR = 512;
    private static final int SECTORS = ExtentFile.DATA / SECTOR - 1;
    private static final int SIZE = 36;

    /** Returns true if the file had been forced before this mark was written. */
    boolean finished() {
        return durable > 0;
    }

    /** Writes this mark to its sector, without forcing it. */
    public void write(StorageFile file, Name name) throws IOException {
        ByteBuffer mark = ByteBuffer.allocate(SIZE + epochs.size());
        mark.putInt(0).putLong(sequence);
        mark.putInt(durable).putInt(from).putInt(to).putInt(crc).putInt(settled);
        epochs.put(mark.putInt(follows ? 1 : 0));
        mark.putInt(0, checksum(mark, name)).clear();
        file.write(mark, SECTOR * (1 + sequence % SECTORS));
    }

    /**
     * Overwrites all marks to state that the data ends at {@code end}, where the file is about to
     * be truncated, so that no remaining mark claims more. The log before the extent must be
     * durable. Does not force the file.
     *
     * @return the sequence number of the last mark
     */
    public static long settle(StorageFile file, Name name, long sequence, int end, EpochRuns epochs)
            throws IOException {
        for (int i = 1; i <= SECTORS; i++) {
            new Mark(sequence + i, true, end, end, 0, 0, 0, epochs).write(file, name);
        }
        return sequence + SECTORS;
    }

    /** Returns all marks that pass their CRC, in no particular order. */
    public static List<Mark> read(StorageFile file, Name name) throws IOException {
        ByteBuffer page = ByteBuffer.allocate(ExtentFile.DATA);
        var ignored = file.read(page, 0);
        var marks = new ArrayList<Mark>();
        for (int i = 1; i <= SECTORS; i++) {
            ByteBuffer mark = page.slice(i * SECTOR, SECTOR);
            int runs = EpochRuns.size(mark, SIZE);
            mark.limit(SIZE + Math.max(0, runs));
            if (runs > 0 && mark.getInt(0) == checksum(mark, name) && mark.getLong(4) > 0) {
                marks.add(
                        new Mark(
                                mark.getLong(4),
                                mark.getInt(32) == 1,
                                mark.getInt(28),
                                mark.getInt(12),
                                mark.getInt(16),
                                mark.getInt(20),
                                mark.getInt(24),
                                EpochRuns.read(mark.position(SIZE))));
            }
        }
        return marks;
    }

    private static int checksum(ByteBuffer mark, Name name) {
        var crc = new CRC32C();
        crc.update(ByteBuffer.allocate(16).putLong(name.log()).putLong(name.baseOffset()).flip());
        crc.update(mark.duplicate().position(4));
        return (int) crc.getValue();
    }
}
