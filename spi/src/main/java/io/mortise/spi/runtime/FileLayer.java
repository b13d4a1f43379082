// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.runtime;

import io.mortise.spi.Registration;

import org.osgi.annotation.versioning.ProviderType;

import java.io.IOException;
import java.util.List;

/**
 * The file system of one disk, on which all file-based storage engines are built. Paths are
 * relative to a root directory and use {@code /} as the separator. Paths that contain {@code ..}
 * are refused. Methods may be called from any thread.
 *
 * <p>The content of a file survives a power loss after {@link StorageFile#force}. The creation,
 * renaming or deletion of a file survives a power loss after {@link #forceDirectory} on the
 * directory that contains it. There are no other guarantees.
 */
@ProviderType
public interface FileLayer {
    /** Determines how {@link #open} treats an existing or missing file. */
    enum OpenMode {
        /** The file must exist, and writes are refused. */
        READ,
        /** The file is created if it is missing. An existing file keeps its content. */
        WRITE,
        /** The file is created and must not exist yet. */
        CREATE_NEW
    }

    /**
     * Opens a file.
     *
     * @throws java.nio.file.NoSuchFileException if the directory does not exist, or if the mode is
     *     {@code READ} and the file does not exist
     * @throws java.nio.file.FileAlreadyExistsException if the mode is {@code CREATE_NEW} and the
     *     file exists
     */
    StorageFile open(String path, OpenMode mode) throws IOException;

    /** Returns true if a file or directory exists at the given path. */
    boolean exists(String path) throws IOException;

    /**
     * Returns the sorted names, not paths, of the entries directly in {@code directory}. Returns an
     * empty list if the directory does not exist.
     */
    List<String> list(String directory) throws IOException;

    /**
     * Creates {@code directory} and its parents. All of them are durable when this method returns.
     */
    void createDirectories(String directory) throws IOException;

    /** Renames a file atomically, replacing {@code to} if it exists. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file or an empty directory. Has no effect if it does not exist. */
    void delete(String path) throws IOException;

    /** Makes creations, renames and deletions in {@code directory} durable. */
    void forceDirectory(String directory) throws IOException;

    /** Returns the number of bytes that can still be written before the disk is full. */
    long usableBytes() throws IOException;

    /**
     * Acquires an exclusive lock, which is released automatically if the process ends.
     *
     * @throws IOException if another process holds the lock
     */
    Registration lock(String path) throws IOException;
}
