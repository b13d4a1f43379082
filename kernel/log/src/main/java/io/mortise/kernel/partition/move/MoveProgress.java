// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.move;

import org.jspecify.annotations.Nullable;

/**
 * How far some partitions of one node are from having all their records in the topic's engine.
 *
 * @param remainingPartitions the partitions that still need another engine, or are not open
 * @param remainingBytes the approximate size of the records that the open ones have yet to copy
 * @param problem why one of them makes no progress, or null
 */
public record MoveProgress(int remainingPartitions, long remainingBytes, @Nullable String problem) {
    public static final MoveProgress COMPLETE = new MoveProgress(0, 0, null);

    /** Returns the progress of partitions of which nothing is known, for the given reason. */
    public static MoveProgress unknown(int partitions, String problem) {
        return new MoveProgress(partitions, 0, problem);
    }

    public MoveProgress plus(MoveProgress other) {
        return new MoveProgress(
                remainingPartitions + other.remainingPartitions,
                remainingBytes + other.remainingBytes,
                problem != null ? problem : other.problem);
    }
}
