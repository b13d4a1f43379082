// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.backlog;

import io.mortise.kernel.queue.core.MessageSource;
import io.mortise.kernel.queue.core.ReadyQueue;
import io.mortise.kernel.queue.offset.Offsets;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * The ready messages of one source, with one {@link ReadyQueue} per priority. Confined to the
 * queue's executor ({@code QueueExecutor}).
 */
public final class ReadyQueues {
    private final MessageSource source;
    private ReadyQueue[] lines;

    /**
     * Creates the ready queues of a source.
     *
     * @param waiting the ready messages of priority 0
     */
    ReadyQueues(MessageSource source, Offsets waiting) {
        this.source = source;
        this.lines = new ReadyQueue[] {new ReadyQueue(source, 0, waiting)};
    }

    /** Returns the ready queue of a priority, creating it if necessary. */
    public ReadyQueue of(int priority) {
        int before = lines.length;
        if (priority >= before) {
            lines = Arrays.copyOf(lines, priority + 1);
            for (int i = before; i <= priority; i++) {
                lines[i] = new ReadyQueue(source, i, new Offsets());
            }
        }
        return lines[priority];
    }

    /** Returns the first ready offset at or after {@code from}, or -1. */
    long next(long from) {
        return next(from, any -> true);
    }

    /**
     * Returns the first ready offset at or after {@code from} that matches the predicate, or -1.
     */
    long next(long from, LongPredicate passes) {
        long first = -1;
        for (ReadyQueue each : lines) {
            long next = each.waiting().next(from, passes);
            first = first < 0 || next >= 0 && next < first ? next : first;
        }
        return first;
    }

    /** Returns the number of ready messages. */
    long size() {
        long size = 0;
        for (ReadyQueue each : lines) {
            size += each.waiting().size();
        }
        return size;
    }

    /** Returns the highest priority among the ready messages. */
    public int top() {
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

    /** Returns true if one of the ready queues passes a test. */
    boolean any(Predicate<ReadyQueue> test) {
        for (ReadyQueue each : lines) {
            if (test.test(each)) {
                return true;
            }
        }
        return false;
    }

    /** Visits the non-empty ready queues of {@code minPriority} and above. */
    void collect(int minPriority, Consumer<ReadyQueue> into) {
        for (int i = minPriority; i < lines.length; i++) {
            if (!lines[i].isEmpty()) {
                into.accept(lines[i]);
            }
        }
    }

    /**
     * Returns the ready queue of the highest priority that has a message, or null if all are empty.
     */
    @Nullable ReadyQueue head() {
        ReadyQueue head = lines[top()];
        return head.isEmpty() ? null : head;
    }

    /**
     * Returns the time since which the oldest message has been waiting.
     *
     * @return {@link Long#MAX_VALUE} if no message is ready, or -1 if the time must be read from
     *     the log
     */
    public long oldestMillis() {
        long oldest = Long.MAX_VALUE;
        for (ReadyQueue each : lines) {
            if (!each.isEmpty()) {
                oldest = Math.min(oldest, each.oldestMillis());
            }
        }
        return oldest;
    }

    /**
     * Removes the messages from {@code from} (inclusive) to {@code to} (exclusive) and returns
     * their number.
     */
    public long remove(long from, long to) {
        long removed = 0;
        for (ReadyQueue each : lines) {
            removed += each.remove(from, to);
        }
        return removed;
    }

    /** Cancels the expiry timers, for example because the time to live has changed. */
    void disarm() {
        for (ReadyQueue each : lines) {
            each.disarm();
        }
    }

    /** Lowers the priority of all messages above {@code highest} to that value. */
    void lower(int highest) {
        for (int i = lines.length - 1; i > highest; i--) {
            Offsets above = lines[i].waiting();
            for (long at = above.next(0); at >= 0; at = above.next(at)) {
                lines[i].remove(at);
                lines[highest].add(at, -1);
            }
        }
    }

    /** Visits the set of ready offsets of each priority. */
    void each(Consumer<Offsets> visitor) {
        for (ReadyQueue each : lines) {
            visitor.accept(each.waiting());
        }
    }
}
