// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.tiered;

/**
 * Names one version of a remote log, with what is needed to decide on retention without reading it.
 *
 * @param name the manifest's key below the log's prefix, which is empty if there are no objects
 * @param bytes the size of all batches
 * @param maxTimestamp the highest timestamp of a batch, or -1
 * @param oldestEnd the end offset of the first object
 * @param oldestBytes its size
 * @param oldestMillis its highest timestamp, but at most the time of its upload
 */
public record Manifest(
        String name,
        long bytes,
        long maxTimestamp,
        long oldestEnd,
        long oldestBytes,
        long oldestMillis) {
    public static final Manifest NONE = new Manifest("", 0, -1, 0, 0, 0);

    public boolean hasObjects() {
        return !name.isEmpty();
    }
}
