// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.read;

import io.mortise.spi.broker.Partition;

/**
 * Detects that a log was truncated to its durable end after a failure, so that offsets are reused.
 */
public final class TruncationDetector {
    private final Partition partition;
    private int epoch;

    /** Creates a watch that starts at the partition's current leader epoch. */
    public TruncationDetector(Partition partition) {
        this.partition = partition;
        this.epoch = partition.leaderEpoch();
    }

    /**
     * Checks whether the leader epoch has changed since the previous call.
     *
     * @return the end offset of the previous epoch, or {@link Long#MAX_VALUE} if there was no
     *     truncation
     */
    public long cut() {
        int now = partition.leaderEpoch();
        if (now == epoch) {
            return Long.MAX_VALUE;
        }
        long end = partition.endOffsetOf(epoch).endOffset();
        epoch = now;
        return end < 0 ? Long.MAX_VALUE : end;
    }
}
