// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/**
 * Translates the entry that a node has reached into a time, which is never later than the true one.
 * Not thread-safe.
 */
final class LagTracker {
    private static final int MAX_SAMPLES = 256;

    private record Sample(long index, long millis) {}

    /** The samples that the node has not reached, with rising indexes. */
    private final Deque<Sample> ahead = new ArrayDeque<>();

    private long completeMillis;

    /** Records that all that was acknowledged before a time is at or before an entry. */
    void observe(long index, long millis) {
        Sample last = ahead.peekLast();
        if (last != null && last.index() > index) {
            return;
        }
        if (last != null && last.index() == index) {
            ahead.removeLast();
        }
        if (ahead.size() == MAX_SAMPLES) {
            for (Iterator<Sample> samples = ahead.iterator(); samples.hasNext(); ) {
                samples.next();
                samples.next();
                samples.remove();
            }
        }
        ahead.add(new Sample(index, millis));
    }

    /** Returns the time before which a node with this entry has everything, or 0 if unknown. */
    long completeMillis(long reachedIndex) {
        while (!ahead.isEmpty() && ahead.getFirst().index() <= reachedIndex) {
            completeMillis = ahead.removeFirst().millis();
        }
        return completeMillis;
    }
}
