// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.file.source;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * The read position in a file, with the information needed to recognize the file later.
 *
 * @param bytes the byte position after the last line that was read
 * @param file the file system's key for the file, which survives renaming by log rotation
 * @param checksum the checksum of the first bytes that were read, which distinguishes the file from
 *     a later one with the same inode; empty if unknown
 * @param hash the hash of all content that was read, which identifies a copy; null if unknown
 * @param modifiedMillis when the file was last modified; {@link Long#MAX_VALUE} if unknown
 */
record FilePosition(
        long bytes, String file, String checksum, @Nullable Long hash, long modifiedMillis) {
    private static final String CHECKSUM = " crc32=";

    /** Marks a name whose file was moved away, until its position is deleted. */
    static final String MOVED = "moved";

    /** Precedes the position of a file that is stored completely, and may have been moved since. */
    static final String MOVING = "moving ";

    static FilePosition of(String offset) {
        String[] parts = offset.split(" ", 2);
        String[] file = parts[1].split(CHECKSUM, 2);
        String[] content = (file.length > 1 ? file[1] : "").split(" ", -1);
        boolean hashed = content.length == 3;
        return new FilePosition(
                Long.parseLong(parts[0]),
                file[0],
                content[0],
                hashed ? Long.parseUnsignedLong(content[1], 16) : null,
                hashed ? Long.parseLong(content[2]) : Long.MAX_VALUE);
    }

    /** Returns this position as the string that the broker stores. */
    String offset() {
        return bytes
                + " "
                + file
                + CHECKSUM
                + checksum
                + (hash == null ? "" : " " + Long.toHexString(hash) + " " + modifiedMillis);
    }

    FilePosition modifiedAt(long millis) {
        return new FilePosition(bytes, file, checksum, hash, millis);
    }

    /** Returns true if the path refers to the same file, which is unchanged and ends here. */
    boolean isEndOf(Path path) throws IOException {
        return isAt(path)
                && Files.size(path) == bytes
                && Files.getLastModifiedTime(path).toMillis() == modifiedMillis;
    }

    boolean isAt(Path path) throws IOException {
        return Files.exists(path) && fileAt(path).equals(file);
    }

    /** Returns the current path of the file, or null if it is not in the folder. */
    @Nullable Path find(Path folder) throws IOException {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(folder)) {
            for (Path each : all) {
                if (isAt(each)) {
                    return each;
                }
            }
        }
        return null;
    }

    static String fileAt(Path path) throws IOException {
        Object key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        return key == null ? path.getFileName().toString() : key.toString();
    }
}
