// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.metadata;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;

import java.io.IOException;
import java.util.List;

/** Reads the metadata in a data directory without changing a file, also while a broker runs. */
public final class StoredImage {
    private static final String DIRECTORY = "metadata";

    private StoredImage() {}

    /**
     * Returns the image after the last complete entry.
     *
     * @throws IOException if the files are absent or damaged, or a running broker has replaced them
     */
    public static MetadataImage read(FileLayer files) throws IOException {
        List<String> names =
                files.list(DIRECTORY).stream()
                        .filter(it -> !it.endsWith(LocalFiles.TEMPORARY))
                        .toList();
        List<String> snapshots =
                names.stream().filter(it -> it.startsWith(LocalFiles.SNAPSHOT)).toList();
        MetadataImage image = MetadataImage.EMPTY;
        long first = 0;
        if (!snapshots.isEmpty()) {
            image =
                    SnapshotCodec.read(
                            SnapshotFile.read(files, DIRECTORY + "/" + snapshots.getLast()));
            first = LocalFiles.index(snapshots.getLast());
        }
        for (String name : names) {
            if (name.startsWith(LocalFiles.LOG) && LocalFiles.index(name) >= first) {
                image = replay(files, name, image);
            }
        }
        if (image.version() == 0) {
            throw new IOException("there is no metadata in " + DIRECTORY + "/");
        }
        return image;
    }

    private static MetadataImage replay(FileLayer files, String log, MetadataImage before)
            throws IOException {
        MetadataImage image = before;
        try (FrameFile file =
                FrameFile.open(files, DIRECTORY + "/" + log, LocalFiles.LOG_MAGIC, OpenMode.READ)) {
            for (byte[] frame : file.readAll()) {
                RecordCodec.Entry entry = RecordCodec.read(frame);
                if (entry.base() == image.version()) {
                    image = Replay.apply(image, entry.records()).withVersion(image.version() + 1);
                }
            }
        }
        return image;
    }
}
