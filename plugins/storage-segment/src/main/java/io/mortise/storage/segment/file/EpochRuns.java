// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment.file;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The leader epochs of an extent's batches by position. They are recorded separately because a
 * batch's CRC does not cover its epoch. A run is a range of batches with the same epoch, and ends
 * where the next run starts. Immutable.
 */
public final class EpochRuns {
    /** The epoch of a run whose batches may have any epoch. */
    public static final int UNKNOWN = Integer.MIN_VALUE;

    /** The instance without runs, which allows any epoch. */
    public static final EpochRuns NONE = new EpochRuns(new int[0], new int[0]);

    /**
     * The maximum number of runs, which fits into a sector. The last possible run has an unknown
     * epoch.
     */
    private static final int MAX_RUNS = 56;

    private final int[] positions;
    private final int[] epochs;

    private EpochRuns(int[] positions, int[] epochs) {
        this.positions = positions;
        this.epochs = epochs;
    }

    /** Returns runs in which all batches from {@code position} on have {@code epoch}. */
    public EpochRuns with(int position, int epoch) {
        int kept = before(position);
        if (kept == MAX_RUNS || (kept > 0 && epochs[kept - 1] == epoch)) {
            return prefix(kept);
        }
        int[] newPositions = Arrays.copyOf(positions, kept + 1);
        int[] newEpochs = Arrays.copyOf(epochs, kept + 1);
        newPositions[kept] = position;
        newEpochs[kept] = kept == MAX_RUNS - 1 ? UNKNOWN : epoch;
        return new EpochRuns(newPositions, newEpochs);
    }

    /** Returns these runs without those that start at or after {@code position}. */
    public EpochRuns cut(int position) {
        return prefix(before(position));
    }

    /** Returns the epoch of the batch at {@code position}, or {@link #UNKNOWN}. */
    public int at(int position) {
        int run = before(position + 1) - 1;
        return run < 0 ? UNKNOWN : epochs[run];
    }

    /** Returns true if a batch at {@code position} may have {@code epoch}. */
    public boolean allow(int position, int epoch) {
        int expected = at(position);
        return expected == UNKNOWN || expected == epoch;
    }

    /** Returns the number of runs that start before {@code position}. */
    private int before(int position) {
        int count = positions.length;
        while (count > 0 && positions[count - 1] >= position) {
            count--;
        }
        return count;
    }

    private EpochRuns prefix(int count) {
        return count == positions.length
                ? this
                : new EpochRuns(Arrays.copyOf(positions, count), Arrays.copyOf(epochs, count));
    }

    /** Returns the number of bytes that {@link #put} writes. */
    int size() {
        return 4 + 8 * positions.length;
    }

    void put(ByteBuffer target) {
        target.putInt(positions.length);
        for (int i = 0; i < positions.length; i++) {
            target.putInt(positions[i]).putInt(epochs[i]);
        }
    }

    /**
     * Returns the size of the serialized runs at index {@code at}, or -1 if their count is invalid.
     */
    static int size(ByteBuffer source, int at) {
        int count = source.getInt(at);
        return count < 0 || count > MAX_RUNS ? -1 : 4 + 8 * count;
    }

    static EpochRuns read(ByteBuffer source) {
        int count = source.getInt();
        int[] positions = new int[count];
        int[] epochs = new int[count];
        for (int i = 0; i < count; i++) {
            positions[i] = source.getInt();
            epochs[i] = source.getInt();
        }
        return new EpochRuns(positions, epochs);
    }
}
