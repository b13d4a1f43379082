// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.reference;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.LogId;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.storage.CorruptLogException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * The authoritative list of the data files of a log. A file that no manifest lists is obsolete. A
 * change to several files takes effect atomically when the manifest is replaced.
 *
 * @param log the number of the log, which is used in its file names
 * @param startOffset the first offset that can be read
 * @param parts the data files in offset order
 */
record Manifest(long log, LogId id, long startOffset, List<Part> parts) {
    private static final int MAGIC = 0x4D4F5246;
    private static final int VERSION = 1;

    /**
     * The manifest entry for one data file.
     *
     * @param endOffset the offset after the last record that was durable when the manifest was
     *     written
     * @param fileEnd the number of bytes of the file that were durable at that time
     */
    record Part(long file, long baseOffset, long endOffset, int fileEnd) {}

    static String path(long log) {
        return log + ".log";
    }

    /** Replaces the previous manifest atomically and durably. */
    void write(FileLayer files) throws IOException {
        String path = path(log);
        try (StorageFile file = files.open(path + ".new", OpenMode.WRITE)) {
            file.truncate(0);
            file.write(encoded(), 0);
            file.force();
        }
        files.forceDirectory(""); // The listed data files must be durable before the rename.
        files.rename(path + ".new", path);
        files.forceDirectory("");
    }

    private ByteBuffer encoded() {
        byte[] tenant = id.tenant().name().getBytes(UTF_8);
        ByteBuffer out = ByteBuffer.allocate(60 + tenant.length + parts.size() * 28);
        out.putInt(MAGIC).putInt(VERSION).putLong(log).putInt(tenant.length).put(tenant);
        UUID topic = id.topicId().uuid();
        out.putLong(topic.getMostSignificantBits()).putLong(topic.getLeastSignificantBits());
        out.putInt(id.partition());
        out.putShort((short) id.generation()).putShort((short) id.shard());
        out.putLong(startOffset).putInt(parts.size());
        for (Part part : parts) {
            out.putLong(part.file).putLong(part.baseOffset).putLong(part.endOffset);
            out.putInt(part.fileEnd);
        }
        return out.putInt(crc(out)).flip();
    }

    static Manifest read(FileLayer files, String path) throws IOException {
        try (StorageFile file = files.open(path, OpenMode.READ)) {
            ByteBuffer in = ByteBuffer.allocate((int) file.size());
            int read = file.read(in, 0);
            in.flip();
            if (read < 16 || in.getInt(0) != MAGIC) {
                throw new CorruptLogException("file '" + path + "' is not a log manifest");
            }
            if (in.getInt(4) > VERSION) {
                throw new IOException(
                        "file '"
                                + path
                                + "' has version "
                                + in.getInt(4)
                                + ", but this engine supports versions up to "
                                + VERSION);
            }
            ByteBuffer body = in.duplicate().position(read - 4);
            if (in.getInt(read - 4) != crc(body)) {
                throw new CorruptLogException("file '" + path + "' fails its CRC check");
            }
            Manifest found = decoded(in.position(8));
            if (!path.equals(path(found.log))) {
                throw new CorruptLogException(
                        "file '" + path + "' holds the manifest of '" + path(found.log) + "'");
            }
            return found;
        }
    }

    private static Manifest decoded(ByteBuffer in) {
        long log = in.getLong();
        byte[] tenant = new byte[in.getInt()];
        in.get(tenant);
        var topic = new TopicId(new UUID(in.getLong(), in.getLong()));
        int partition = in.getInt();
        int generation = Short.toUnsignedInt(in.getShort());
        int shard = Short.toUnsignedInt(in.getShort());
        var owner = new TenantId(new String(tenant, UTF_8));
        var id = new LogId(owner, topic, partition, shard, generation);
        long startOffset = in.getLong();
        int count = in.getInt();
        var parts = new ArrayList<Part>(count);
        for (int i = 0; i < count; i++) {
            parts.add(new Part(in.getLong(), in.getLong(), in.getLong(), in.getInt()));
        }
        return new Manifest(log, id, startOffset, parts);
    }

    /** Returns the CRC-32C of the bytes before the buffer's position. */
    private static int crc(ByteBuffer buffer) {
        var crc = new CRC32C();
        crc.update(buffer.duplicate().flip());
        return (int) crc.getValue();
    }
}
