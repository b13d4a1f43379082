// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import java.util.HashMap;
import java.util.Map;

/**
 * What changed in one partition since it was noted last, and whether it takes less room to say all.
 * Used on the lane.
 */
final class PartitionChanges {
    /** So few are told whole each time. */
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

    /** A message is done with. */
    void settle(long offset) {
        settled.add(offset);
    }

    /** It is dead, and kept; see {@link DeadLetters} for the level. */
    void die(int level, long offset) {
        died.add(level, offset);
    }

    /** It came back so often. */
    void comeBack(long offset, int count) {
        if (returned.isEmpty()) {
            returned = new HashMap<>();
        }
        returned.put(offset, count);
    }

    /** More changed than can be told. */
    void retell() {
        retold = true;
    }

    Offsets settled() {
        return settled;
    }

    OffsetsByLevel died() {
        return died;
    }

    Map<Long, Integer> returned() {
        return returned;
    }

    /**
     * Whether it takes less room to say all.
     *
     * @param left how many messages that would name
     */
    boolean wholeDue(long left, long looked) {
        return retold
                || idle
                || left <= FEW
                || changedBytes >= Math.max(MIN_BYTES, wholeBytes)
                || lookDue(looked);
    }

    /** Whether a start would have much to look at again. */
    boolean lookDue(long looked) {
        return looked - lookedNoted > Math.max(LOOKED_DUE, wholeBytes);
    }

    /** Whether it was told last that nothing is left below any {@link IdleMark}. */
    boolean idle() {
        return idle;
    }

    /** That was told. */
    void notedIdle(long looked) {
        noted(0, looked);
        idle = true;
    }

    /** All was told. */
    void noted(int bytes, long looked) {
        lookedNoted = looked;
        wholeBytes = bytes;
        changedBytes = 0;
        retold = false;
        idle = false;
        clear();
    }

    /** The changes were told. */
    void changesNoted(int bytes) {
        changedBytes += bytes;
        clear();
    }

    private void clear() {
        settled.clear();
        died.clear();
        returned = Map.of();
    }
}
