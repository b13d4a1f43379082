// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.reader;

import io.mortise.kernel.queue.backlog.Stragglers;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;

/**
 * The offsets of one partition that any queue still needs. {@code QueueRegistry.survey} fills it
 * in, one {@code QueueExecutor} at a time.
 */
public final class PartitionNeeds {
    private final Topic topic;
    private final List<Range> ranges;
    private long seenEnd;
    private long firstLeft = Long.MAX_VALUE;
    private boolean otherProtocols;

    /** A range of offsets in which the needed ones are collected one by one, if they are few. */
    public static final class Range {
        private static final int MAX_NEEDED = 2_048;

        private final long from;
        private final long to;
        private long[] needed = {};
        private int count;
        private boolean dense;

        /** Creates the range from {@code from} (inclusive) to {@code to} (exclusive). */
        public Range(long from, long to) {
            this.from = from;
            this.to = to;
        }

        /** Returns the needed offsets in ascending order, or null if there are too many. */
        public long @Nullable [] needed() {
            return dense ? null : Arrays.stream(needed, 0, count).sorted().distinct().toArray();
        }

        private void add(long offset) {
            dense = count == MAX_NEEDED;
            if (!dense) {
                needed = count < needed.length ? needed : Arrays.copyOf(needed, 2 * count + 8);
                needed[count++] = offset;
            }
        }
    }

    /**
     * Creates an empty result for a survey.
     *
     * @param end an offset that was stable before the survey. A queue or binding that is added
     *     during the survey needs nothing below it.
     */
    public PartitionNeeds(Topic topic, long end, List<Range> ranges) {
        this.topic = topic;
        this.seenEnd = end;
        this.ranges = List.copyOf(ranges);
    }

    /** Returns the offset below which every queue knows which messages are its own. */
    public long seenEnd() {
        return seenEnd;
    }

    /** Returns the offset below which no queue needs anything. */
    public long firstNeeded() {
        return Math.min(seenEnd, firstLeft);
    }

    /** Returns true if a shared subscription, a share group or a POP group reads the partition. */
    public boolean readByOtherProtocols() {
        return otherProtocols;
    }

    Topic topic() {
        return topic;
    }

    void addOtherProtocol() {
        otherProtocols = true;
    }

    void unseenFrom(long offset) {
        seenEnd = Math.min(seenEnd, offset);
    }

    /** Adds the messages that are left in a queue. */
    void add(Stragglers left) {
        long first = left.next(0);
        if (first < 0) {
            return;
        }
        firstLeft = Math.min(firstLeft, first);
        for (Range range : ranges) {
            for (long at = range.to <= first ? -1 : left.next(range.from);
                    at >= 0 && at < range.to && !range.dense;
                    at = left.next(at + 1)) {
                range.add(at);
            }
        }
    }
}
