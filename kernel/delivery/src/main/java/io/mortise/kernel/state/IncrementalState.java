// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

/**
 * A state that is logged as incremental changes, with an occasional snapshot that supersedes the
 * earlier changes. Changes are numbered consecutively, so that a missing one is detected. Each
 * change also has a slot that is part of its record key, so that key compaction keeps one change
 * for each slot. Guarded by the shard's lock.
 */
public abstract class IncrementalState {
    private static final int MIN_BYTES = 4096;

    /** The approximate record overhead of a change, in bytes. */
    private static final int RECORD_BYTES = 40;

    /** The number of the last change. */
    public long number;

    /** The number of slots that changes in the log may occupy. */
    public int slots;

    /** The state's current row in the index. */
    StateIndex.Row row = StateIndex.Row.ABSENT;

    private int next;
    private int changedBytes;
    private int wholeBytes;

    /** Returns the slot of the next change. */
    int nextSlot() {
        return next;
    }

    /** Restores the next slot after the state was loaded from the index. */
    void resume(int nextSlot) {
        next = nextSlot;
    }

    /** Records that a change was written. */
    void changed(long at, int slot, int bytes) {
        number = at;
        next = slot + 1;
        slots = Math.max(slots, next);
        changedBytes += RECORD_BYTES + bytes;
    }

    /** Returns true if changes were written since the last snapshot. */
    boolean changed() {
        return next > 0;
    }

    /**
     * Returns true if the changes take as much space as a snapshot, so that a new snapshot is due.
     */
    boolean isSnapshotDue() {
        return changedBytes >= Math.max(MIN_BYTES, wholeBytes);
    }

    /**
     * Records that the state's owner was asked to write a snapshot. If it does not, a snapshot
     * becomes due again after further changes.
     */
    void asked() {
        changedBytes = 0;
    }

    /** Records that a snapshot was written. */
    void folded(int bytes) {
        next = 0;
        changedBytes = 0;
        wholeBytes = bytes;
    }
}
