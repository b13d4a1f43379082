// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.directory;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Records every log directory that this node has ever used, so that a missing directory is never
 * recreated empty. The list is a {@link SmallFile} named {@code directories} with the magic {@code
 * MPDS}. Its body is a 4-byte count followed by the id and path of each directory, each as a 2-byte
 * length and UTF-8 text.
 *
 * <p>Thread-safe. Only {@link #record} blocks, because the health route reads this class.
 */
final class KnownDirectories {
    private static final int MAGIC = 0x4D504453;
    private static final int VERSION = 1;

    private final SmallFile file;

    /** Copied on write after construction. */
    private volatile Map<String, String> pathsById = new LinkedHashMap<>();

    /**
     * Loads the list of known directories.
     *
     * @throws RefusedException if the file is damaged, because missing directories could then not
     *     be detected
     */
    KnownDirectories(FileLayer states) throws IOException {
        file = new SmallFile(states, "", "directories", MAGIC, VERSION);
        ByteBuffer body = file.read();
        if (body != null) {
            for (int left = body.getInt(); left > 0; left--) {
                String id = text(body);
                pathsById.put(id, text(body));
            }
        } else if (file.exists()) {
            throw new RefusedException(
                    Reason.CORRUPT,
                    "the file partitions/directories in the data directory is damaged, so missing"
                        + " log directories cannot be detected. Make sure that every directory in"
                        + " logs.directories is mounted, delete that file and start the broker"
                        + " again");
        }
    }

    private static String text(ByteBuffer from) {
        byte[] bytes = new byte[from.getShort()];
        from.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    boolean isEmpty() {
        return pathsById.isEmpty();
    }

    /** Returns the id of the last directory recorded at a path, or null if there is none. */
    @Nullable String idAt(String path) {
        String last = null;
        for (Map.Entry<String, String> entry : pathsById.entrySet()) {
            last = entry.getValue().equals(path) ? entry.getKey() : last;
        }
        return last;
    }

    /** Returns the last known path of every directory. */
    List<String> paths() {
        return List.copyOf(pathsById.values());
    }

    /** Returns the last known path of a directory, or null if the id is unknown. */
    @Nullable String pathOf(String id) {
        return pathsById.get(id);
    }

    /** Records the path of a directory. The change is durable when this method returns. */
    synchronized void record(String id, String path) throws IOException {
        if (path.equals(pathsById.get(id))) {
            return;
        }
        Map<String, String> changed = new LinkedHashMap<>(pathsById);
        changed.put(id, path);
        file.write(encode(changed));
        pathsById = changed;
    }

    private static byte[] encode(Map<String, String> pathsById) {
        int size = Integer.BYTES;
        for (Map.Entry<String, String> entry : pathsById.entrySet()) {
            size += 2 * Short.BYTES + bytes(entry.getKey()).length + bytes(entry.getValue()).length;
        }
        ByteBuffer body = ByteBuffer.allocate(size).putInt(pathsById.size());
        pathsById.forEach(
                (id, path) -> {
                    put(body, bytes(id));
                    put(body, bytes(path));
                });
        return body.array();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void put(ByteBuffer body, byte[] text) {
        body.putShort((short) text.length).put(text);
    }
}
