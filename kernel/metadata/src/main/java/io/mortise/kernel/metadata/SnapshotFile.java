// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Stores a snapshot as checksummed frames. An empty last frame marks the file as complete. */
public final class SnapshotFile {
    private SnapshotFile() {}

    /**
     * Writes a snapshot atomically, by renaming a temporary file. It is durable on return.
     *
     * @param directory the directory that contains {@code path}
     * @param index the index of the first entry that the snapshot does not include
     */
    public static void write(
            FileLayer files, String directory, String path, long index, List<byte[]> chunks)
            throws IOException {
        List<byte[]> frames = new ArrayList<>(chunks);
        frames.add(new byte[0]);
        FrameFile.writeWhole(files, directory, path, LocalFiles.SNAPSHOT_MAGIC, index, frames)
                .close();
    }

    /** Reads the chunks of a snapshot. The message of an exception names the file. */
    public static List<byte[]> read(FileLayer files, String path) throws IOException {
        try (FrameFile file =
                FrameFile.open(files, path, LocalFiles.SNAPSHOT_MAGIC, OpenMode.READ)) {
            List<byte[]> frames = file.readAll();
            if (file.torn() || frames.isEmpty() || frames.getLast().length != 0) {
                throw new MetadataFormatException(
                        path + ": the snapshot is not complete; restore it from a copy");
            }
            return frames.subList(0, frames.size() - 1);
        }
    }
}
