// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Partition.AppendResult;

import org.jspecify.annotations.Nullable;

/**
 * A reusable holder for the result of an append, which avoids an allocation per append. A caller
 * that appends frequently keeps one instance, passes it to one append at a time, and reads it after
 * that append has returned. Not thread-safe.
 */
public final class Placement {
    private long baseOffset = -1;
    private long endOffset = -1;
    private long logAppendTimeMillis = -1;
    private boolean duplicate;
    private int leaderEpoch = -1;
    private @Nullable Refusal refusal;

    /** Returns the offset of the first record, or -1 if the append was refused. */
    public long baseOffset() {
        return baseOffset;
    }

    /** Returns the offset after the last record, or -1 if the append was refused. */
    public long endOffset() {
        return endOffset;
    }

    /**
     * Returns the log append time in milliseconds since the Unix epoch, or -1 if the records keep
     * their own timestamps.
     */
    public long logAppendTimeMillis() {
        return logAppendTimeMillis;
    }

    /**
     * Returns true if the producer had sent the batch before. The offsets are then those of the
     * earlier append.
     */
    public boolean duplicate() {
        return duplicate;
    }

    /**
     * Returns the leader epoch in which the offsets were assigned, or -1 if the append was refused
     * or was a duplicate.
     */
    public int leaderEpoch() {
        return leaderEpoch;
    }

    /** Returns the reason why the append was refused, or null if the records have offsets. */
    public @Nullable Refusal refusal() {
        return refusal;
    }

    /**
     * Records newly assigned offsets and their leader epoch, and returns true. Called by the
     * partition.
     */
    public boolean placed(long base, long end, long timeMillis, int epoch) {
        placed(base, end, timeMillis, false);
        leaderEpoch = epoch;
        return true;
    }

    /**
     * Records the offsets of an append without a leader epoch, and returns true. Called by the
     * partition.
     */
    public boolean placed(long base, long end, long timeMillis, boolean sentBefore) {
        baseOffset = base;
        endOffset = end;
        logAppendTimeMillis = timeMillis;
        duplicate = sentBefore;
        leaderEpoch = -1;
        refusal = null;
        return true;
    }

    /** Records a refusal and returns false. Called by the partition. */
    public boolean refused(Refusal why) {
        baseOffset = -1;
        endOffset = -1;
        logAppendTimeMillis = -1;
        duplicate = false;
        leaderEpoch = -1;
        refusal = why;
        return false;
    }

    /** Returns an immutable copy of the result. */
    public AppendResult result() {
        return new AppendResult(baseOffset, endOffset, logAppendTimeMillis, duplicate, refusal);
    }
}
