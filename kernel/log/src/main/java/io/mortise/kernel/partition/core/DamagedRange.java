// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import io.mortise.spi.LogId;

/**
 * A range of offsets in a log that failed an integrity check.
 *
 * @param from the first damaged offset
 * @param to the offset after the range, or -1 if nothing from {@code from} onwards can be read
 * @param file the storage engine's file that contains the damage, or an empty string if unknown
 */
public record DamagedRange(LogId log, long from, long to, String file) {
    @Override
    public String toString() {
        String where = file.isEmpty() ? "" : " (file " + file + ")";
        return to < 0
                ? "all offsets from " + from + " onwards are damaged and cannot be read" + where
                : "offsets " + from + " to " + (to - 1) + " are damaged and refused" + where;
    }
}
