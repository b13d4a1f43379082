// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment.file;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The header of 48 bytes that precedes each payload in the commit log. The CRC covers the file's
 * salt and the frame's position, so a misplaced frame, or a stale frame in a recycled file, fails
 * its check.
 */
public final class Frame {
    /** The size of a frame's header in bytes. */
    public static final int SIZE = 48;

    /** The frame type whose payload is batches of a log. */
    public static final byte DATA = 1;

    /**
     * The frame type that creates a log. The payload is the log id, and the base offset is the
     * log's start offset.
     */
    public static final byte CREATE = 2;

    /** The frame type that deletes a log. */
    public static final byte DELETE = 3;

    /** The frame type that sets the log's start offset to the base offset. */
    public static final byte START = 4;

    /**
     * The frame type that truncates a log at the base offset. Data in earlier frames is invalid
     * from that offset on.
     */
    public static final byte TRUNCATE = 5;

    /**
     * The type of the first frame of a file. The payload is the number and the end position (8
     * bytes each) of every earlier file.
     */
    public static final byte BEGIN = 6;

    private static final int CRC = 0;
    private static final int LENGTH = 4;
    private static final int TYPE = 8;
    private static final int EPOCH = 12;
    private static final int LOG = 16;
    private static final int BASE = 24;
    private static final int END = 32;
    private static final int DURABLE = 40;

    private Frame() {}

    /** Fills in the header at the buffer's index 0; the payload follows it. */
    public static void describe(
            ByteBuffer frame, int length, byte type, int epoch, long log, long base, long end) {
        frame.putInt(LENGTH, length);
        frame.putInt(TYPE, type << 24);
        frame.putInt(EPOCH, epoch);
        frame.putLong(LOG, log);
        frame.putLong(BASE, base);
        frame.putLong(END, end);
    }

    /**
     * Sets the CRCs, and sets the buffer's position and limit to the whole frame.
     *
     * @param durable the position up to which the file was durable before this frame. A frame
     *     before that position that fails its CRC was damaged later, and is not a torn tail.
     */
    public static void finish(
            ByteBuffer frame,
            long salt,
            long position,
            long durable,
            CRC32C crc,
            ByteBuffer scratch) {
        frame.putLong(DURABLE, durable);
        int header = headerCrc(frame, 0, salt, position, crc, scratch);
        frame.putInt(TYPE, (frame.get(TYPE) << 24) | header);
        frame.putInt(CRC, crc(frame, salt, position, crc, scratch));
        frame.limit(SIZE + length(frame)).position(0);
    }

    /**
     * Returns true if the frame at index 0 passes its CRC. The buffer must hold the whole frame.
     */
    public static boolean passes(
            ByteBuffer frame, long salt, long position, CRC32C crc, ByteBuffer scratch) {
        return frame.getInt(CRC) == crc(frame, salt, position, crc, scratch);
    }

    private static int crc(
            ByteBuffer frame, long salt, long position, CRC32C crc, ByteBuffer scratch) {
        crc.reset();
        scratch.clear().putLong(salt).putLong(position).flip();
        crc.update(scratch);
        frame.limit(SIZE + length(frame)).position(LENGTH);
        crc.update(frame);
        return (int) crc.getValue();
    }

    /** Returns the size of the payload in bytes. */
    public static int length(ByteBuffer frame) {
        return frame.getInt(LENGTH);
    }

    /** Returns the frame type, such as {@link #DATA}. */
    public static byte type(ByteBuffer frame) {
        return frame.get(TYPE);
    }

    /** Returns the leader epoch of the last append in the frame. */
    public static int epoch(ByteBuffer frame) {
        return frame.getInt(EPOCH);
    }

    /** Returns the number by which this engine identifies the frame's log. */
    public static long log(ByteBuffer frame) {
        return frame.getLong(LOG);
    }

    /** Returns the frame's base offset. */
    public static long base(ByteBuffer frame) {
        return frame.getLong(BASE);
    }

    /** Returns the position up to which the file was durable when the frame was written. */
    public static long durable(ByteBuffer frame) {
        return frame.getLong(DURABLE);
    }

    /**
     * Returns the first index at or after {@code from} at which a complete header of a known type
     * may start, or -1 if there is none. Every startup searches the unused megabytes of the commit
     * log with this method.
     *
     * @param bytes a heap buffer
     */
    static int find(ByteBuffer bytes, int from) {
        byte[] array = bytes.array();
        int type = bytes.arrayOffset() + TYPE;
        for (int at = from, last = bytes.limit() - SIZE; at <= last; at++) {
            if (array[at + type] >= DATA && array[at + type] <= BEGIN) {
                return at;
            }
        }
        return -1;
    }

    /**
     * Returns true if index {@code at} holds a valid header of a frame with at most {@code
     * greatest} bytes of payload.
     */
    public static boolean headerPasses(
            ByteBuffer bytes,
            int at,
            long greatest,
            long salt,
            long position,
            CRC32C crc,
            ByteBuffer scratch) {
        int type = bytes.getInt(at + TYPE);
        int length = bytes.getInt(at + LENGTH);
        return type >>> 24 >= DATA
                && type >>> 24 <= BEGIN
                && length >= 0
                && length <= greatest
                && (type & 0xFFFFFF) == headerCrc(bytes, at, salt, position, crc, scratch);
    }

    /** Returns the low 24 bits of the CRC of the header's fields. */
    private static int headerCrc(
            ByteBuffer bytes, int at, long salt, long position, CRC32C crc, ByteBuffer scratch) {
        crc.reset();
        crc.update(scratch.clear().putLong(salt).putLong(position).flip());
        crc.update(bytes.slice(at + LENGTH, TYPE + 1 - LENGTH));
        crc.update(bytes.slice(at + EPOCH, SIZE - EPOCH));
        return (int) crc.getValue() & 0xFFFFFF;
    }

    /** Returns the offset after the frame's last record. */
    public static long end(ByteBuffer frame) {
        return frame.getLong(END);
    }
}
