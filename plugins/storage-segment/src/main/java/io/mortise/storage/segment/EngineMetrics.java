// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.plugin.Metrics;

/**
 * The engine's counters. Write amplification is the bytes written divided by the bytes appended.
 */
record EngineMetrics(
        Metrics.Counter appendedBytes,
        Metrics.Counter commitBytes,
        Metrics.Counter ownBytes,
        Metrics.Counter directBytes,
        Metrics.Counter copiedBytes,
        Metrics.Counter forces,
        Metrics.Counter corrupt,
        Metrics.Counter damaged) {
    static EngineMetrics of(Metrics metrics) {
        return new EngineMetrics(
                metrics.counter(
                        "mortise_storage_segment_appended_bytes_total",
                        "Bytes of batches appended"),
                metrics.counter(
                        "mortise_storage_segment_commit_bytes_total",
                        "Bytes written to the commit log"),
                metrics.counter(
                        "mortise_storage_segment_own_bytes_total",
                        "Bytes written to extent files, bypassing the commit log"),
                metrics.counter(
                        "mortise_storage_segment_direct_bytes_total",
                        "Bytes written to extent files with direct I/O"),
                metrics.counter(
                        "mortise_storage_segment_copied_bytes_total",
                        "Bytes copied from the commit log to extent files and packs"),
                metrics.counter(
                        "mortise_storage_segment_forces_total",
                        "Times that a file was forced to disk"),
                metrics.counter(
                        "mortise_storage_segment_corrupt_total",
                        "Reads refused because bytes fail their CRC"),
                metrics.counter(
                        "mortise_storage_segment_damaged_ranges_total",
                        "Damaged ranges of bytes that were found"));
    }
}
