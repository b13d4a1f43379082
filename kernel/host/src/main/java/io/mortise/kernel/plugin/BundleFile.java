// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;

/**
 * A plugin's jar file, or one of the {@link SharedJars}.
 *
 * @param files the file layer through which it is read
 * @param root the layer's directory, needed because the OSGi framework opens bundles directly
 * @param name the file's path in that layer
 */
public record BundleFile(FileLayer files, Path root, String name) {
    public static final String HASH_PREFIX = "sha256:";

    private static final int CHUNK = 64 << 10;
    private static final String SIGNATURE = ".sig";

    // A zip file's end record, without a comment: its signature, its size, and the position of the
    // central directory's offset within it.
    private static final int ZIP_END = 0x06054B50;
    private static final int ZIP_END_BYTES = 22;
    private static final int ZIP_END_DIRECTORY = 16;

    /** Streams bytes to a new file and forces it. The file is deleted if that fails. */
    public static void write(FileLayer files, String name, InputStream bytes) throws IOException {
        try (StorageFile file = files.open(name, OpenMode.CREATE_NEW)) {
            byte[] chunk = new byte[CHUNK];
            long position = 0;
            for (int count = bytes.read(chunk); count >= 0; count = bytes.read(chunk)) {
                file.write(ByteBuffer.wrap(chunk, 0, count), position);
                position += count;
            }
            file.force();
        } catch (IOException | RuntimeException failed) {
            files.delete(name);
            throw failed;
        }
    }

    /** Returns the OSGi location, with which the framework uses the file without copying it. */
    String location() {
        return "reference:" + root.resolve(name).toUri();
    }

    /** Returns the file name without its directory, for messages. */
    String shortName() {
        return name.substring(name.lastIndexOf('/') + 1);
    }

    /** Returns the size of the jar in bytes. */
    long size() throws IOException {
        try (StorageFile file = files.open(name, OpenMode.READ)) {
            return file.size();
        }
    }

    /** Returns the contents of the jar. */
    public byte[] bytes() throws IOException {
        return bytes(name);
    }

    /** Returns the contents of the jar's 64-byte signature file, or null if there is none. */
    byte @Nullable [] signature() throws IOException {
        return files.exists(name + SIGNATURE) ? bytes(name + SIGNATURE) : null;
    }

    /** Writes the signature file. It is durable once the directory has been forced. */
    void sign(byte[] signature) throws IOException {
        try (StorageFile file = files.open(name + SIGNATURE, OpenMode.CREATE_NEW)) {
            file.write(ByteBuffer.wrap(signature), 0);
            file.force();
        }
    }

    /** Renames the signature and then the jar, so that the jar never appears without it. */
    BundleFile renamed(String next) throws IOException {
        if (files.exists(name + SIGNATURE)) {
            files.rename(name + SIGNATURE, next + SIGNATURE);
        }
        files.rename(name, next);
        return new BundleFile(files, root, next);
    }

    /** Deletes jar and signature. */
    void delete() throws IOException {
        files.delete(name);
        files.delete(name + SIGNATURE);
    }

    private byte[] bytes(String path) throws IOException {
        try (StorageFile file = files.open(path, OpenMode.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
            long position = 0;
            while (bytes.hasRemaining() && file.read(bytes, position) > 0) {
                position = bytes.position();
            }
            return bytes.array();
        }
    }

    /**
     * Returns a cheap fingerprint: the length, and a CRC-32C of the central directory, which
     * contains each entry's checksum.
     */
    String identity() throws IOException {
        try (StorageFile file = files.open(name, OpenMode.READ)) {
            var crc = new CRC32C();
            ByteBuffer chunk = ByteBuffer.allocate(CHUNK);
            long position = directoryOffset(file);
            while (file.read(chunk.clear(), position) > 0) {
                position += chunk.position();
                crc.update(chunk.flip());
            }
            return position + "-" + HexFormat.of().toHexDigits((int) crc.getValue());
        }
    }

    /** Returns the offset of the central directory, or 0 if there is no plain end record. */
    private static long directoryOffset(StorageFile file) throws IOException {
        ByteBuffer end = ByteBuffer.allocate(ZIP_END_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        long at = file.size() - ZIP_END_BYTES;
        if (at < 0 || file.read(end, at) < ZIP_END_BYTES || end.getInt(0) != ZIP_END) {
            return 0;
        }
        long offset = Integer.toUnsignedLong(end.getInt(ZIP_END_DIRECTORY));
        return offset < at ? offset : 0;
    }

    /** Returns the jar's hash as {@code sha256:} and 64 hexadecimal digits. */
    public String hash() throws IOException {
        MessageDigest digest = sha256();
        try (StorageFile file = files.open(name, OpenMode.READ)) {
            ByteBuffer chunk = ByteBuffer.allocate(CHUNK);
            long position = 0;
            while (file.read(chunk.clear(), position) > 0) {
                position += chunk.position();
                digest.update(chunk.flip());
            }
        }
        return HASH_PREFIX + HexFormat.of().formatHex(digest.digest());
    }

    /** Returns true if both jars have the same bytes. */
    boolean isIdenticalTo(BundleFile other) throws IOException {
        return size() == other.size() && hash().equals(other.hash());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("the JDK does not provide SHA-256", impossible);
        }
    }

    /** CRC-32C of a text, as 8 hexadecimal digits. */
    static String crc(String text) {
        var crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }

    /** Reads the jar's descriptor, manifest and service files without loading a class. */
    public BundleContents contents() {
        try (InputStream in = stream()) {
            return BundleContents.read(shortName(), in);
        } catch (IOException unreadable) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    shortName() + " is not a readable jar: " + PlainFailure.text(unreadable));
        }
    }

    /**
     * Checks that the central directory leads to every entry of the jar. The OSGi framework reads a
     * jar through that directory, while the other checks read it as a stream.
     */
    void checkDirectory() throws IOException {
        try (var indexed = new ZipFile(root.resolve(name).toString());
                var streamed = new ZipInputStream(stream())) {
            for (ZipEntry entry = streamed.getNextEntry();
                    entry != null;
                    entry = streamed.getNextEntry()) {
                ZipEntry listed = indexed.getEntry(entry.getName());
                if (listed == null || checksum(indexed, listed) != listed.getCrc()) {
                    throw new ZipException("its directory is damaged at " + entry.getName());
                }
            }
        }
    }

    private static long checksum(ZipFile jar, ZipEntry entry) throws IOException {
        try (var in = new CheckedInputStream(jar.getInputStream(entry), new CRC32())) {
            in.transferTo(OutputStream.nullOutputStream());
            return in.getChecksum().getValue();
        }
    }

    /** Opens a stream over the jar's bytes. */
    public InputStream stream() throws IOException {
        StorageFile file = files.open(name, OpenMode.READ);
        return new InputStream() {
            private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK).limit(0);
            private long position;

            @Override
            public int read() throws IOException {
                return fill() ? chunk.get() & 0xFF : -1;
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                if (length == 0) {
                    return 0;
                }
                if (!fill()) {
                    return -1;
                }
                int count = Math.min(length, chunk.remaining());
                chunk.get(target, offset, count);
                return count;
            }

            private boolean fill() throws IOException {
                if (chunk.hasRemaining()) {
                    return true;
                }
                chunk.clear();
                int count = file.read(chunk, position);
                chunk.flip();
                position += Math.max(count, 0);
                return count > 0;
            }

            @Override
            public void close() throws IOException {
                file.close();
            }
        };
    }
}
