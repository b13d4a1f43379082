// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Reads a segment of Ratis' log while Ratis does not run.
 *
 * <p>A segment has a header, and then for each entry a varint length, the entry and a CRC-32C of
 * both. Zeros fill the preallocated rest.
 */
final class SegmentInspection {
    private static final ByteBuffer HEADER =
            ByteBuffer.wrap("RaftLog1".getBytes(StandardCharsets.US_ASCII)).asReadOnlyBuffer();
    private static final int HEADER_BYTES = 8;
    private static final int MAX_VARINT_BYTES = 4;

    /**
     * The valid beginning of a segment.
     *
     * @param bytes the header and the entries before the first invalid one
     * @param complete true if the header is valid and only zeros follow those entries
     */
    record ValidPrefix(ByteBuffer bytes, int entries, boolean complete) {}

    private SegmentInspection() {}

    static ValidPrefix validPrefix(StorageFile file) throws IOException {
        ByteBuffer bytes = contents(file);
        if (bytes.limit() < HEADER_BYTES || !bytes.slice(0, HEADER_BYTES).equals(HEADER)) {
            return new ValidPrefix(bytes.limit(0), 0, false);
        }
        int end = HEADER_BYTES;
        int entries = 0;
        for (int next; (next = endOfEntry(bytes, end)) > 0; entries++) {
            end = next;
        }
        int used = bytes.limit();
        while (used > end && bytes.get(used - 1) == 0) {
            used--;
        }
        return new ValidPrefix(bytes.limit(end), entries, used == end);
    }

    /** Returns the entries of a segment before its first invalid one. */
    static List<LogEntryProto> entries(FileLayer files, String path) throws IOException {
        ByteBuffer bytes;
        try (StorageFile file = files.open(path, OpenMode.READ)) {
            bytes = contents(file);
        }
        List<LogEntryProto> entries = new ArrayList<>();
        for (int at = HEADER_BYTES, next; (next = endOfEntry(bytes, at)) > 0; at = next) {
            entries.add(
                    LogEntryProto.parseFrom(
                            CodedInputStream.newInstance(bytes.position(at)).readBytes()));
        }
        return entries;
    }

    static ByteBuffer contents(StorageFile file) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
        while (bytes.hasRemaining() && file.read(bytes, bytes.position()) > 0) {
            // Read until the buffer is full or the file ends.
        }
        return bytes.flip();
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
                || body + length + Integer.BYTES > bytes.limit()) {
            return -1;
        }
        var crc = new CRC32C();
        crc.update(bytes.slice(at, body + length - at));
        return (int) crc.getValue() == bytes.getInt(body + length)
                ? body + length + Integer.BYTES
                : -1;
    }
}
