// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import io.mortise.kernel.partition.producer.LogState;

/**
 * The offsets of one partition. They change only under the lock of {@link LogStateMachine}, and can
 * be read without it.
 *
 * <p>The last stable offset is at most the high watermark, which is at most the end offset. The
 * {@link CommitPolicy} decides whether batches are written before or after they are committed.
 */
public final class LogOffsets {
    private final LogState state;

    private volatile long start;
    private volatile long lastStable;
    private volatile long highWatermark;
    private volatile long end;
    private volatile long written;
    private volatile long forced;

    LogOffsets(LogState state) {
        this.state = state;
    }

    long start() {
        return start;
    }

    long lastStable() {
        return lastStable;
    }

    long highWatermark() {
        return highWatermark;
    }

    long end() {
        return end;
    }

    /** Returns the offset after the last record that the engine has received. */
    long written() {
        return written;
    }

    /** Returns the offset after the last forced record. It is exact only for a replicated log. */
    long forced() {
        return forced;
    }

    /** Takes the start offset of a log that has just been opened. */
    void resetStart(long offset) {
        start = offset;
    }

    /** Takes the end offset of a log that has just been opened. All its records are committed. */
    void resetEnd(long offset) {
        end = offset;
        written = offset;
        forced = offset;
        highWatermark = offset;
    }

    void advanceStart(long offset) {
        start = Math.max(start, offset);
        state.advanceStart(offset);
        updateLastStable();
    }

    void advanceEnd(long offset) {
        end = Math.max(end, offset);
    }

    void advanceWritten(long offset) {
        written = offset;
    }

    void advanceForced(long offset) {
        forced = offset;
    }

    /** Returns false if the offsets below {@code offset} were already committed. */
    boolean advanceHighWatermark(long offset) {
        if (offset <= highWatermark) {
            return false;
        }
        highWatermark = offset;
        updateLastStable();
        return true;
    }

    /** Called when a transaction may have begun or ended. */
    void updateLastStable() {
        lastStable = state.transactions().lastStable(highWatermark, start);
    }

    /** Moves the end back to the last record that is both committed and written. */
    void discardUnwritten() {
        highWatermark = Math.min(highWatermark, written);
        lastStable = Math.min(lastStable, highWatermark);
        end = highWatermark;
        written = highWatermark;
    }
}
