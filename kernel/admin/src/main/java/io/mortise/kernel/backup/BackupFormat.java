// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.backup;

import io.mortise.kernel.directory.DataDirectory;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * The layout of a backup, big endian; a string is a 2-byte length followed by UTF-8.
 *
 * <pre>
 * header   magic 8 | version 4 | CRC-32C of these 4
 * frame    kind 1 | length 4 | CRC-32C of number, kind, length and payload 4 | payload
 * </pre>
 *
 * Frames are numbered from 0, so that a missing or misplaced frame is detected. First {@link
 * #ABOUT}; then logs, each {@link #LOG}, any {@link #BATCHES}, {@link #LOG_END}; then files, each
 * {@link #FILE}, any {@link #BYTES}, {@link #FILE_END}; then {@link #METADATA}, as often as there
 * are chunks; last {@link #END}, which ends the file.
 */
final class BackupFormat {
    /** "MRTSBKUP". */
    static final long MAGIC = 0x4D525453_424B5550L;

    static final int VERSION = DataDirectory.FORMAT_VERSION;
    static final int HEADER_BYTES = 16;
    static final int FRAME_HEADER_BYTES = 9;

    /** Creation time in ms 8, node id 4, cluster id, Mortise version. */
    static final byte ABOUT = 1;

    /**
     * Tenant, topic id 16, partition 4, generation 2, shard 2, topic, engine, leader epoch 4,
     * extent bytes 4, start offset 8, end offset 8 (one past the last that may follow).
     */
    static final byte LOG = 2;

    /** Complete record batches v2, back to back, exactly as stored in the log. */
    static final byte BATCHES = 3;

    /** Batch count 8, byte count 8, CRC-32C of the log's batches 4. */
    static final byte LOG_END = 4;

    /** The file name below {@code data/plugins}. */
    static final byte FILE = 5;

    /** Bytes of the file. */
    static final byte BYTES = 6;

    /** Byte count 8, CRC-32C of the file 4. */
    static final byte FILE_END = 7;

    /** A chunk of the metadata's snapshot. */
    static final byte METADATA = 8;

    /** Log count 4, batch count 8, total bytes of the batches 8. */
    static final byte END = 9;

    private BackupFormat() {}

    static int crc(long number, byte kind, int length, ByteBuffer... payload) {
        var crc = new CRC32C();
        crc.update(
                ByteBuffer.allocate(Long.BYTES + 1 + Integer.BYTES)
                        .putLong(number)
                        .put(kind)
                        .putInt(length)
                        .flip());
        for (ByteBuffer part : payload) {
            crc.update(part.duplicate());
        }
        return (int) crc.getValue();
    }

    static int headerCrc(ByteBuffer header) {
        var crc = new CRC32C();
        crc.update(header.slice(0, HEADER_BYTES - Integer.BYTES));
        return (int) crc.getValue();
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static void put(ByteBuffer target, byte[] text) {
        target.putShort((short) text.length).put(text);
    }

    static String text(ByteBuffer source) {
        byte[] bytes = new byte[Short.toUnsignedInt(source.getShort())];
        source.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
