// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.offset;

import java.util.HashMap;
import java.util.Map;

/**
 * The changes to a queue's state in one partition since the last write to the state log. Also
 * decides between writing a delta and a snapshot. Confined to the queue's executor ({@code
 * QueueExecutor}).
 */
public final class PartitionChanges {
    /** A partition with at most this many messages is always written as a snapshot. */
    private static final int FEW = 64;

    private static final long MIN_BYTES = 4096;
    private static final long LOOKED_DUE = 10_000;

    private final Offsets settled = new Offsets();
    private final OffsetsByLevel died = new OffsetsByLevel();
    private Map<Long, Integer> returned = Map.of();
    private long lookedNoted;
    private long changedBytes;
    private long wholeBytes;
    private boolean retold;
    private boolean idle;

    /** Records that a message was settled. */
    public void settle(long offset) {
        settled.add(offset);
    }

    /** Records that a message is kept as a dead letter. See {@code DeadLetters} for the level. */
    public void die(int level, long offset) {
        died.add(level, offset);
    }

    /** Records a message's new return count. */
    public void comeBack(long offset, int count) {
        if (returned.isEmpty()) {
            returned = new HashMap<>();
        }
        returned.put(offset, count);
    }

    /** Requires a snapshot at the next write, because the changes cannot be stored as a delta. */
    public void retell() {
        retold = true;
    }

    /** Returns the read position in the last snapshot. */
    public long storedPosition() {
        return lookedNoted;
    }

    public Offsets settled() {
        return settled;
    }

    public OffsetsByLevel died() {
        return died;
    }

    public Map<Long, Integer> returned() {
        return returned;
    }

    /**
     * Returns true if a snapshot should be written instead of a delta.
     *
     * @param left the number of messages that the snapshot would contain
     */
    public boolean wholeDue(long left, long looked) {
        return retold
                || idle
                || left <= FEW
                || changedBytes >= Math.max(MIN_BYTES, wholeBytes)
                || lookDue(looked);
    }

    /**
     * Returns true if the stored read position is so old that recovery would read many records
     * again.
     */
    public boolean lookDue(long looked) {
        return looked - lookedNoted > Math.max(LOOKED_DUE, wholeBytes);
    }

    /**
     * Returns true if the partition was last written as idle, so that the {@code IdleCheckpoint}
     * applies.
     */
    public boolean idle() {
        return idle;
    }

    /** Records that the partition was written as idle. */
    public void notedIdle(long looked) {
        noted(0, looked);
        idle = true;
    }

    /** Records that a snapshot was written. */
    public void noted(int bytes, long looked) {
        lookedNoted = looked;
        wholeBytes = bytes;
        changedBytes = 0;
        retold = false;
        idle = false;
        clear();
    }

    /** Records that a delta was written. */
    public void changesNoted(int bytes) {
        changedBytes += bytes;
        clear();
    }

    private void clear() {
        settled.clear();
        died.clear();
        returned = Map.of();
    }
}
