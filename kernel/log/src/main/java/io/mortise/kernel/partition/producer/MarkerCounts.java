// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.producer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts the transaction markers in a range of offsets, in bounded memory. Guarded by the
 * partition's lock.
 *
 * <p>It keeps the offset and the ordinal number of up to {@link #MAX_SAMPLES} markers, always
 * including the first and the last. The count of a range is exact unless one of its ends falls
 * between two samples with other markers between them. Those are assumed to be evenly spaced.
 */
final class MarkerCounts {
    static final int MAX_SAMPLES = 128;

    /** The marker at {@code offset}, which has {@code ordinal} markers before it. */
    private record Sample(long offset, long ordinal) {}

    private final List<Sample> samples = new ArrayList<>();

    /** Adds a marker, whose offset must be higher than that of all earlier ones. */
    void add(long offset) {
        samples.add(new Sample(offset, total()));
        if (samples.size() > MAX_SAMPLES) {
            samples.remove(densest());
        }
    }

    private long total() {
        return samples.isEmpty() ? 0 : samples.getLast().ordinal + 1;
    }

    /** Returns the index of the inner sample whose removal leaves the smallest gap. */
    private int densest() {
        int best = 1;
        for (int i = 2; i < samples.size() - 1; i++) {
            if (gapWithout(i) < gapWithout(best)) {
                best = i;
            }
        }
        return best;
    }

    private long gapWithout(int index) {
        return samples.get(index + 1).ordinal - samples.get(index - 1).ordinal;
    }

    /** Returns the number of markers from {@code from} (inclusive) to {@code to} (exclusive). */
    long between(long from, long to) {
        return below(to) - below(from);
    }

    private long below(long offset) {
        int index = firstAtOrAbove(offset);
        if (index == samples.size()) {
            return total();
        }
        Sample next = samples.get(index);
        if (index == 0 || next.offset == offset) {
            return next.ordinal;
        }
        Sample previous = samples.get(index - 1);
        double passed = (offset - previous.offset - 1.0) / (next.offset - previous.offset - 1);
        return previous.ordinal + 1 + Math.round(passed * (next.ordinal - previous.ordinal - 1));
    }

    private int firstAtOrAbove(long offset) {
        int index = 0;
        while (index < samples.size() && samples.get(index).offset < offset) {
            index++;
        }
        return index;
    }

    /** Removes the samples that are not needed for ranges that begin at or above the offset. */
    void advanceStart(long offset) {
        samples.subList(0, Math.max(0, firstAtOrAbove(offset) - 1)).clear();
    }

    int encodedBytes(boolean last) {
        return last && samples.isEmpty() ? 0 : Integer.BYTES + samples.size() * 2 * Long.BYTES;
    }

    /** Writes nothing if there are no markers and this is the last field of its file. */
    void encode(ByteBuffer target, boolean last) {
        if (!last || !samples.isEmpty()) {
            target.putInt(samples.size());
            samples.forEach(it -> target.putLong(it.offset).putLong(it.ordinal));
        }
    }

    void decode(ByteBuffer source) {
        int count = source.hasRemaining() ? source.getInt() : 0;
        for (int i = 0; i < count; i++) {
            samples.add(new Sample(source.getLong(), source.getLong()));
        }
    }
}
