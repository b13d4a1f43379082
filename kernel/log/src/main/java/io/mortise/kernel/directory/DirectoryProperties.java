// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.directory;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Properties;

/**
 * The {@code meta.properties} file, which identifies the cluster and node that own a directory. It
 * is replaced atomically when its format version is raised.
 */
final class DirectoryProperties {
    static final String FILE = "meta.properties";
    static final String CLUSTER_ID = "cluster.id";
    static final String NODE_ID = "node.id";

    /**
     * The key of the directory id. Only directories listed in {@code logs.directories} have one.
     */
    static final String DIRECTORY_ID = "directory.id";

    private static final String VERSION = "format.version";
    private static final String MEMBER = "cluster.member";

    /** The version by which previews of 0.6.0 marked the directory of a cluster's member. */
    private static final int PREVIEW_MEMBER_VERSION = 2;

    private final Properties properties;
    private final String where;

    private DirectoryProperties(Properties properties, String where) {
        this.properties = properties;
        this.where = where;
    }

    /**
     * Reads the properties of a directory, or returns null if the file does not exist.
     *
     * @param where the name of the directory in error messages
     * @throws RefusedException if the file has a newer format or is damaged
     */
    static @Nullable DirectoryProperties read(FileLayer files, String where) throws IOException {
        if (!files.exists(FILE)) {
            return null;
        }
        var read = new DirectoryProperties(load(files), where);
        int version = read.version();
        if (version > DataDirectory.FORMAT_VERSION) {
            throw new RefusedException(
                    Reason.UNSUPPORTED,
                    where
                            + "/"
                            + FILE
                            + " has format version "
                            + version
                            + ", but this version of Mortise understands "
                            + DataDirectory.FORMAT_VERSION
                            + " and below; use a newer version of Mortise");
        }
        return read;
    }

    private static Properties load(FileLayer files) throws IOException {
        try (StorageFile file = files.open(FILE, OpenMode.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), 1 << 16));
            while (bytes.hasRemaining() && file.read(bytes, bytes.position()) >= 0) {}
            Properties properties = new Properties();
            properties.load(
                    new StringReader(
                            new String(
                                    bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8)));
            return properties;
        }
    }

    /** Writes the file. It is durable when this method returns. */
    static void write(
            FileLayer files,
            int version,
            boolean member,
            String clusterId,
            int nodeId,
            @Nullable String directoryId)
            throws IOException {
        String text =
                "# Which data this is. Do not edit.\n"
                        + (VERSION + "=" + version + "\n")
                        + (member ? MEMBER + "=true\n" : "")
                        + (CLUSTER_ID + "=" + clusterId + "\n")
                        + (NODE_ID + "=" + nodeId + "\n")
                        + (directoryId == null ? "" : DIRECTORY_ID + "=" + directoryId + "\n");
        String temporary = FILE + ".tmp";
        files.delete(temporary);
        try (StorageFile file = files.open(temporary, OpenMode.CREATE_NEW)) {
            file.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0);
            file.force();
        }
        files.rename(temporary, FILE);
        files.forceDirectory("");
    }

    int version() {
        return number(VERSION);
    }

    /** Returns true if the directory belongs to a member of a cluster. */
    boolean isOfMember() {
        return "true".equals(optional(MEMBER)) || version() == PREVIEW_MEMBER_VERSION;
    }

    @Nullable String optional(String key) {
        String value = properties.getProperty(key);
        return value == null ? null : value.trim();
    }

    String text(String key) {
        String value = optional(key);
        if (value == null) {
            throw new RefusedException(
                    Reason.CORRUPT,
                    where
                            + "/"
                            + FILE
                            + " has no property '"
                            + key
                            + "'; restore the file from a backup");
        }
        return value;
    }

    int number(String key) {
        String value = text(key);
        try {
            return Integer.parseInt(value);
        } catch (NumberFormatException damaged) {
            throw new RefusedException(
                    Reason.CORRUPT,
                    where
                            + "/"
                            + FILE
                            + " sets '"
                            + key
                            + "' to '"
                            + value
                            + "', which is not a number; restore the file from a backup");
        }
    }
}
