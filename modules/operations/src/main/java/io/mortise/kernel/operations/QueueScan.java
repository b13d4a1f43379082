// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.delivery.lookup.MessageBrowser;
import io.mortise.kernel.queue.WaitingMessages;
import io.mortise.kernel.queue.WaitingMessages.Line;
import io.mortise.kernel.queue.WaitingMessages.Run;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/** Lists a queue's waiting messages in one of two orders. Blocks. */
final class QueueScan {
    /** The maximum number of merge keys that are read ahead, across all lines of the queue. */
    private static final int MAX_BUFFERED = 512;

    private static final Comparator<Position> BY_AGE =
            Comparator.comparingLong(Position::key).thenComparingLong(Position::offset);

    private record Position(Line line, Run run, long offset, long key, boolean isLastRead) {}

    private final WaitingMessages waiting;
    private final MessageBrowser browser;
    private final int lineCount;
    private final ArrayDeque<Line> unread;
    private final PriorityQueue<Position> buffered;

    /** Lists the messages in the order in which consumers would get them. */
    static QueueScan inDeliveryOrder(WaitingMessages waiting, MessageBrowser browser) {
        return new QueueScan(
                waiting,
                browser,
                Comparator.<Position>comparingInt(it -> -it.run.priority()).thenComparing(BY_AGE));
    }

    /** Lists the messages in the order of their arrival, whatever their priorities. */
    static QueueScan oldestFirst(WaitingMessages waiting, MessageBrowser browser) {
        return new QueueScan(waiting, browser, BY_AGE);
    }

    private QueueScan(WaitingMessages waiting, MessageBrowser browser, Comparator<Position> order) {
        this.buffered = new PriorityQueue<>(order);
        this.waiting = waiting;
        this.browser = browser;
        this.unread = new ArrayDeque<>(waiting.lines());
        this.lineCount = unread.size();
    }

    /** Returns up to {@code max} further messages, or an empty list at the end. */
    List<Run> next(int max) {
        if (lineCount == 1) {
            Run run = waiting.next(unread.element(), max).toCompletableFuture().join();
            return run.offsets().isEmpty() ? List.of() : List.of(run);
        }
        List<Run> runs = new ArrayList<>();
        int left = max;
        for (Position first = peek(max); first != null && left > 0; first = peek(max)) {
            List<Long> offsets = new ArrayList<>();
            for (Position next = first;
                    next != null && next.line.equals(first.line) && left > 0;
                    next = peek(max)) {
                offsets.add(buffered.remove().offset);
                left--;
                if (next.isLastRead) {
                    unread.add(next.line);
                }
            }
            runs.add(new Run(first.run.partition(), first.run.priority(), offsets));
        }
        return waiting.stillWaiting(runs).toCompletableFuture().join();
    }

    private @Nullable Position peek(int max) {
        while (!unread.isEmpty()) {
            readKeys(unread.remove(), Math.ceilDiv(Math.min(max, MAX_BUFFERED), lineCount));
        }
        return buffered.peek();
    }

    private void readKeys(Line line, int count) {
        Run run = waiting.next(line, count).toCompletableFuture().join();
        Map<Long, Long> keys = new HashMap<>();
        browser.pick(
                run.partition(),
                run.offsets(),
                (_, record) -> {
                    keys.put(record.offset(), record.mergeKey());
                    return true;
                });
        long key = 0;
        for (long offset : run.offsets()) {
            key =
                    Math.max(
                            key,
                            keys.getOrDefault(
                                    offset, key)); // A line keeps the order of its offsets.
            buffered.add(new Position(line, run, offset, key, offset == run.offsets().getLast()));
        }
    }
}
