// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * The messages of one source that wait, by priority: one line unless there are priorities. Used on
 * the lane.
 */
final class ReadyQueues {
    private final MessageSource source;
    private ReadyQueue[] lines;

    /**
     * @param waiting those without priority
     */
    ReadyQueues(MessageSource source, Offsets waiting) {
        this.source = source;
        this.lines = new ReadyQueue[] {new ReadyQueue(source, waiting)};
    }

    /** The line of a priority. */
    ReadyQueue of(int priority) {
        int before = lines.length;
        if (priority >= before) {
            lines = Arrays.copyOf(lines, priority + 1);
            for (int i = before; i <= priority; i++) {
                lines[i] = new ReadyQueue(source, new Offsets());
            }
        }
        return lines[priority];
    }

    /** The first at or past {@code from}, or -1. */
    long next(long from) {
        return next(from, any -> true);
    }

    /** The first at or past {@code from} that passes, or -1. */
    long next(long from, LongPredicate passes) {
        long first = -1;
        for (ReadyQueue each : lines) {
            long next = each.waiting().next(from, passes);
            first = first < 0 || next >= 0 && next < first ? next : first;
        }
        return first;
    }

    /** How many messages wait. */
    long size() {
        long size = 0;
        for (ReadyQueue each : lines) {
            size += each.waiting().size();
        }
        return size;
    }

    /** The highest priority of what waits. */
    int top() {
        int top = lines.length - 1;
        while (top > 0 && lines[top].isEmpty()) {
            top--;
        }
        return top;
    }

    /** See {@link MessageSource#step}. */
    boolean step(boolean hands) {
        boolean more = hands && lines[top()].step(true);
        for (ReadyQueue each : lines) {
            if (each.lookDue()) {
                more |= each.step(false);
            }
        }
        return more;
    }

    /** Adds the lines of a priority and above that are not empty. */
    void collect(int minPriority, List<ReadyQueue> into) {
        for (int i = minPriority; i < lines.length; i++) {
            if (!lines[i].isEmpty()) {
                into.add(lines[i]);
            }
        }
    }

    /** The line whose first message came first; null if nothing waits. */
    @Nullable ReadyQueue oldest(MessageAttributes messageAttributes) {
        ReadyQueue oldest = null;
        for (ReadyQueue each : lines) {
            boolean older =
                    oldest == null
                            || messageAttributes.arrival(each.first())
                                    < messageAttributes.arrival(oldest.first());
            if (!each.isEmpty() && older) {
                oldest = each;
            }
        }
        return oldest;
    }

    /**
     * Since when the first message waits.
     *
     * @return {@link Long#MAX_VALUE} if none does, -1 if it has to be looked up
     */
    long oldestMillis() {
        long oldest = Long.MAX_VALUE;
        for (ReadyQueue each : lines) {
            if (!each.isEmpty()) {
                oldest = Math.min(oldest, each.oldestMillis());
            }
        }
        return oldest;
    }

    /** Removes what lies from {@code from} to below {@code to}; how many there were. */
    long remove(long from, long to) {
        long removed = 0;
        for (ReadyQueue each : lines) {
            removed += each.remove(from, to);
        }
        return removed;
    }

    /** How long messages may wait has changed. */
    void disarm() {
        for (ReadyQueue each : lines) {
            each.disarm();
        }
    }

    /** Messages above a priority have that one now. */
    void lower(int highest) {
        for (int i = lines.length - 1; i > highest; i--) {
            Offsets above = lines[i].waiting();
            for (long at = above.next(0); at >= 0; at = above.next(at)) {
                lines[i].remove(at);
                lines[highest].add(at, -1);
            }
        }
    }

    /** Shows the sets of what waits. */
    void each(Consumer<Offsets> visitor) {
        for (ReadyQueue each : lines) {
            visitor.accept(each.waiting());
        }
    }
}
