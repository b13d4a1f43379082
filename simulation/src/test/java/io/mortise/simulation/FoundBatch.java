// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.simulation;

import io.mortise.spi.record.BatchHeader;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A complete batch in a file of the segment engine.
 *
 * @param position the position of its first byte
 * @param frame the start of the unit that the engine loses if the batch is damaged: in a commit
 *     file its frame or the last round, in a growing extent the last write, and otherwise only the
 *     batch
 */
record FoundBatch(int position, int size, long base, long end, int crc, int frame) {
    private static final int MAGIC = 16;
    private static final int FILE_HEADER = 64;
    private static final int FRAME_HEADER = 48;
    private static final int FRAME_PAYLOAD = 4;
    private static final int FRAME_TYPE = 8;
    private static final int FRAME_DURABLE = 40;
    static final int EXTENT_HEADER = 4096;
    private static final int SECTOR = 512;
    private static final int MARK_SEQUENCE = 4;
    private static final int MARK_DURABLE = 12;
    private static final int MARK_FROM = 16;
    private static final int MARK_TO = 20;

    boolean overlaps(int from, int length) {
        return position < from + length && from < position + size;
    }

    /** All that are good, in order. */
    static List<FoundBatch> in(String path, byte[] file) {
        List<FoundBatch> found = new ArrayList<>();
        ByteBuffer bytes = ByteBuffer.wrap(file);
        boolean frames = path.endsWith(".commit");
        int frame = FILE_HEADER;
        int writtenLast = Integer.MAX_VALUE;
        if (frames) {
            writtenLast = lastRound(bytes);
        } else if (path.endsWith(".extent")) {
            writtenLast = writtenLast(bytes);
        }
        for (int at = FILE_HEADER; at + BatchHeader.SIZE <= file.length; at++) {
            while (frames && frame + FRAME_HEADER <= at && endOf(bytes, frame) <= at) {
                frame = endOf(bytes, frame);
            }
            if (file[at + MAGIC] == 2 && isWhole(bytes, at)) {
                int size = BatchHeader.sizeInBytes(bytes, at);
                long end = BatchHeader.lastOffset(bytes, at) + 1;
                long base = BatchHeader.baseOffset(bytes, at);
                int crc = BatchHeader.crc(bytes, at);
                int unit = Math.min(frames ? frame : at, writtenLast);
                found.add(new FoundBatch(at, size, base, end, crc, unit));
                at += size - 1;
            }
        }
        return found;
    }

    /** From where on nothing but the last mark vouches for the bytes, all of them together. */
    private static int writtenLast(ByteBuffer bytes) {
        long latest = -1;
        int from = 0;
        for (int at = SECTOR; at < Math.min(EXTENT_HEADER, bytes.limit() - SECTOR); at += SECTOR) {
            if (bytes.getLong(at + MARK_SEQUENCE) > latest) {
                latest = bytes.getLong(at + MARK_SEQUENCE);
                int durable = bytes.getInt(at + MARK_DURABLE);
                int written =
                        bytes.getInt(at + MARK_TO) == 0 ? durable : bytes.getInt(at + MARK_FROM);
                from = Math.min(durable, written);
            }
        }
        return EXTENT_HEADER + from;
    }

    /** From where on no frame says that what is before it was durable. */
    private static int lastRound(ByteBuffer bytes) {
        long durable = 0;
        int at = FILE_HEADER;
        while (at + FRAME_HEADER <= bytes.limit() && bytes.getInt(at + FRAME_PAYLOAD) >= 0) {
            long claimed = bytes.getLong(at + FRAME_DURABLE);
            // A real frame claims nothing beyond itself; the bytes of a misdirected write may.
            if (bytes.get(at + FRAME_TYPE) != 0 && claimed <= at) {
                durable = Math.max(durable, claimed);
            }
            at = endOf(bytes, at);
        }
        return (int) durable;
    }

    private static int endOf(ByteBuffer bytes, int frame) {
        int payload = bytes.getInt(frame + FRAME_PAYLOAD);
        return payload < 0 ? Integer.MAX_VALUE : frame + FRAME_HEADER + payload;
    }

    private static boolean isWhole(ByteBuffer bytes, int at) {
        int size = BatchHeader.sizeInBytes(bytes, at);
        return size >= BatchHeader.SIZE
                && size <= bytes.limit() - at
                && Batches.crc(bytes, at) == BatchHeader.crc(bytes, at);
    }
}
