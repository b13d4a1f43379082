// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.producer;

import io.mortise.spi.broker.Partition.EpochEnd;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** The start offset of each leader epoch (KIP-101). Guarded by the partition's lock. */
public final class EpochHistory {
    private static final EpochEnd UNKNOWN = new EpochEnd(-1, -1);

    private int[] epochs = new int[2];
    private long[] starts = new long[2];
    private int count;

    /** Returns the latest epoch, or -1 if there is none. */
    public int latest() {
        return count == 0 ? -1 : epochs[count - 1];
    }

    /** Records that {@code epoch} starts at {@code startOffset}, unless it is not a new epoch. */
    public void begin(int epoch, long startOffset) {
        if (epoch <= latest()) {
            return;
        }
        while (count > 0 && starts[count - 1] >= startOffset) {
            count--; // drop an epoch in which nothing was written
        }
        if (count == epochs.length) {
            epochs = Arrays.copyOf(epochs, count * 2);
            starts = Arrays.copyOf(starts, count * 2);
        }
        epochs[count] = epoch;
        starts[count] = startOffset;
        count++;
    }

    /** Returns the epoch that contains {@code offset}, or -1 if all epochs start later. */
    int epochAt(long offset) {
        int at = count - 1;
        while (at >= 0 && starts[at] > offset) {
            at--;
        }
        return at < 0 ? -1 : epochs[at];
    }

    /** Returns the largest epoch not above {@code epoch} and its end offset, as Kafka does. */
    EpochEnd endOf(int epoch, long logEndOffset) {
        if (count == 0 || epoch < 0 || epoch > latest()) {
            return UNKNOWN;
        }
        int at = count - 1;
        while (at >= 0 && epochs[at] > epoch) {
            at--;
        }
        long end = at == count - 1 ? logEndOffset : starts[at + 1];
        return new EpochEnd(at < 0 ? epoch : epochs[at], end);
    }

    /** Removes the epochs that end at or below {@code startOffset}. */
    public void advanceStart(long startOffset) {
        int gone = 0;
        while (gone + 1 < count && starts[gone + 1] <= startOffset) {
            gone++;
        }
        if (gone > 0) {
            System.arraycopy(epochs, gone, epochs, 0, count - gone);
            System.arraycopy(starts, gone, starts, 0, count - gone);
            count -= gone;
        }
        if (count > 0 && starts[0] < startOffset) {
            starts[0] = startOffset;
        }
    }

    int encodedBytes() {
        return Integer.BYTES + count * (Integer.BYTES + Long.BYTES);
    }

    void encode(ByteBuffer target) {
        target.putInt(count);
        for (int i = 0; i < count; i++) {
            target.putInt(epochs[i]).putLong(starts[i]);
        }
    }

    static EpochHistory decode(ByteBuffer source) {
        var history = new EpochHistory();
        for (int left = source.getInt(); left > 0; left--) {
            history.begin(source.getInt(), source.getLong());
        }
        return history;
    }
}
