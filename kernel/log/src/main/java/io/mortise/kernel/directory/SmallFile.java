// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.directory;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A file that is replaced atomically by writing a temporary file, forcing it and renaming it. The
 * layout is big-endian: magic, version, body length, CRC-32C of the body, body. Not thread-safe;
 * the methods may block.
 */
public final class SmallFile {
    private static final Logger LOG = LoggerFactory.getLogger(SmallFile.class);
    private static final int HEADER_BYTES = 4 * Integer.BYTES;

    private final FileLayer files;
    private final String directory;
    private final String path;
    private final int magic;
    private final int version;

    /**
     * Creates a handle for a file without accessing it.
     *
     * @param directory the folder of the file, or an empty string for the root
     */
    public SmallFile(FileLayer files, String directory, String name, int magic, int version) {
        this.files = files;
        this.directory = directory;
        this.path = directory.isEmpty() ? name : directory + "/" + name;
        this.magic = magic;
        this.version = version;
    }

    public String path() {
        return path;
    }

    public boolean exists() throws IOException {
        return files.exists(path);
    }

    /**
     * Returns the body that was written last, or null if the file is missing, is damaged or has an
     * older version.
     *
     * @throws IOException if the file has a newer version or cannot be read
     */
    public @Nullable ByteBuffer read() throws IOException {
        if (!files.exists(path)) {
            return null;
        }
        ByteBuffer body = body(content());
        if (body == null) {
            LOG.warn("Ignoring file {} because it is damaged or has an older format version", path);
        }
        return body;
    }

    private ByteBuffer content() throws IOException {
        try (StorageFile file = files.open(path, OpenMode.READ)) {
            var content = ByteBuffer.allocate(Math.toIntExact(file.size()));
            while (content.hasRemaining() && file.read(content, content.position()) > 0) {
                // Read until the buffer is full or the file ends.
            }
            return content.flip();
        }
    }

    private @Nullable ByteBuffer body(ByteBuffer content) throws IOException {
        if (content.remaining() < HEADER_BYTES || content.getInt() != magic) {
            return null;
        }
        int found = content.getInt();
        if (found > version) {
            throw new IOException(
                    path + " has version " + found + "; this broker reads up to " + version);
        }
        if (found < version) {
            // The contents of an older version can be rebuilt.
            return null;
        }
        int length = content.getInt();
        int crc = content.getInt();
        return length == content.remaining() && crc == crc(content) ? content : null;
    }

    private static int crc(ByteBuffer body) {
        var crc = new CRC32C();
        crc.update(body.duplicate());
        return (int) crc.getValue();
    }

    /** Replaces the file. The new contents are durable when this method returns. */
    public void write(byte[] body) throws IOException {
        var content = ByteBuffer.allocate(HEADER_BYTES + body.length);
        content.putInt(magic).putInt(version).putInt(body.length);
        content.putInt(crc(ByteBuffer.wrap(body))).put(body).flip();
        String beside = path + ".new";
        if (!directory.isEmpty()) {
            files.createDirectories(directory);
        }
        files.delete(beside);
        try (StorageFile file = files.open(beside, OpenMode.CREATE_NEW)) {
            file.write(content, 0);
            file.force();
        }
        files.rename(beside, path);
        files.forceDirectory(directory);
    }

    /** Deletes the file if it exists. The deletion is durable when this method returns. */
    public void delete() throws IOException {
        if (files.exists(path) || files.exists(path + ".new")) {
            files.delete(path + ".new");
            files.delete(path);
            files.forceDirectory(directory);
        }
    }
}
