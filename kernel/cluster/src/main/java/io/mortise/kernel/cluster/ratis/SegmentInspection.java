// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Removes a torn last entry from the open segment of Ratis' log, before Ratis reads it.
 *
 * <p>Ratis either refuses a log with an invalid entry or truncates it there. The first would keep a
 * node down after an ordinary crash. The second would let a voter forget acknowledged entries after
 * a flipped bit. An invalid entry therefore counts as torn only if no valid entry follows it. Ratis
 * refuses any other damage.
 *
 * <p>A segment has a header, and then for each entry a varint length, the entry and a CRC-32C of
 * both. Zeros fill the preallocated rest.
 */
final class SegmentInspection {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentInspection.class);
    private static final String OPEN_SEGMENT = "log_inprogress_";
    private static final int HEADER_BYTES = 8;
    private static final int MAX_VARINT_BYTES = 4;

    /** The protobuf tags of an entry's first two fields, its term and its index. */
    private static final byte TERM_TAG = 0x08;

    private static final byte INDEX_TAG = 0x10;

    private SegmentInspection() {}

    /**
     * Inspects the open segment in a folder, if there is one.
     *
     * @throws IOException if a valid entry follows an invalid one
     */
    static void truncateTornEntry(FileLayer files, String folder) throws IOException {
        for (String name : files.list(folder)) {
            if (name.startsWith(OPEN_SEGMENT)
                    && name.substring(OPEN_SEGMENT.length()).matches("[0-9]+")) {
                try (StorageFile file = files.open(folder + "/" + name, OpenMode.WRITE)) {
                    inspect(file, name);
                }
            }
        }
    }

    /**
     * Returns the term of an entry of a segment, or -1 if the segment ends before it.
     *
     * @param number the number of entries that precede it in the segment
     */
    static long termOf(FileLayer files, String path, long number) throws IOException {
        ByteBuffer bytes;
        try (StorageFile file = files.open(path, OpenMode.READ)) {
            bytes = contents(file);
        }
        int at = HEADER_BYTES;
        for (long skipped = 0; skipped < number && at > 0; skipped++) {
            at = endOfEntry(bytes, at);
        }
        if (at < 0 || endOfEntry(bytes, at) < 0) {
            return -1;
        }
        CodedInputStream entry = CodedInputStream.newInstance(bytes.position(at));
        return LogEntryProto.parseFrom(entry.readBytes()).getTerm();
    }

    private static ByteBuffer contents(StorageFile file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
        while (bytes.hasRemaining() && file.read(bytes, bytes.position()) > 0) {
            // Read until the buffer is full or the file ends.
        }
        return bytes.flip();
    }

    private static void inspect(StorageFile file, String name) throws IOException {
        ByteBuffer bytes = contents(file);
        int end = HEADER_BYTES;
        for (int next; (next = endOfEntry(bytes, end)) > 0; ) {
            end = next;
        }
        int used = bytes.limit();
        while (used > end && bytes.get(used - 1) == 0) {
            used--;
        }
        if (used <= end) {
            return;
        }
        for (int at = end + 1; at < used; at++) {
            if (endOfEntry(bytes, at) > 0) {
                throw new IOException(
                        "its Raft log is damaged at byte "
                                + end
                                + " of "
                                + name
                                + ", and replacing a member is not supported yet");
            }
        }
        LOG.warn(
                "Removing an incomplete entry of {} bytes from the end of the Raft log {}",
                used - end,
                name);
        file.truncate(end);
        file.force();
    }

    /** Returns the position after the valid entry at {@code at}, or -1 if there is none. */
    private static int endOfEntry(ByteBuffer bytes, int at) {
        int length = 0;
        int body = at;
        for (int shift = 0; ; shift += 7) {
            if (body >= bytes.limit() || body - at == MAX_VARINT_BYTES) {
                return -1;
            }
            byte next = bytes.get(body++);
            length |= (next & 0x7F) << shift;
            if (next >= 0) {
                break;
            }
        }
        if (length == 0
                || length > RatisProperties.REQUEST_BYTES
                || body + length + Integer.BYTES > bytes.limit()
                || !startsLikeEntry(bytes, body, body + length)) {
            return -1;
        }
        var crc = new CRC32C();
        crc.update(bytes.slice(at, body + length - at));
        return (int) crc.getValue() == bytes.getInt(body + length)
                ? body + length + Integer.BYTES
                : -1;
    }

    /** Rules out most positions without a checksum. Protobuf omits the index of the first entry. */
    private static boolean startsLikeEntry(ByteBuffer bytes, int body, int end) {
        int at = body + 1;
        while (at < end && bytes.get(at) < 0) {
            at++;
        }
        return bytes.get(body) == TERM_TAG
                && at + 1 < end
                && (bytes.get(at + 1) == INDEX_TAG || body <= HEADER_BYTES + MAX_VARINT_BYTES);
    }
}
