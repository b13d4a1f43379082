// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.backup;

import io.mortise.kernel.metadata.MetadataImage;

import java.util.List;

/**
 * The contents of a validated backup.
 *
 * @param metadata the snapshot chunks from which {@code image} was read
 * @param files the file names below {@code data/plugins}
 * @param highestEpoch the highest leader epoch, or -1 if there are no logs
 */
public record BackupSummary(
        BackupOrigin about,
        MetadataImage image,
        List<byte[]> metadata,
        List<String> files,
        int logs,
        long batches,
        long batchBytes,
        int highestEpoch) {
    public BackupSummary {
        metadata = List.copyOf(metadata);
        files = List.copyOf(files);
    }
}
