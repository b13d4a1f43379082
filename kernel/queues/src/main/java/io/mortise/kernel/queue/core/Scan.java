// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.core;

import io.mortise.kernel.delivery.feed.BacklogMerge;
import io.mortise.kernel.delivery.message.RecordView;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A pass over a queue's ready messages in delivery order that is independent of the queue's first
 * message. It has one {@link ScanCursor} for each partition and priority, and holds no records.
 * Confined to the queue's executor ({@code QueueExecutor}).
 */
final class Scan {
    /** Selects and receives the messages. All records are borrowed. */
    interface Receiver {
        boolean hasCapacity();

        /**
         * Returns false to pass a message. It is examined again only after a consumer has returned
         * it.
         */
        boolean selects(MessageSource source, RecordView record);

        /**
         * Offers the next selected message, and returns false if it and all later ones must wait.
         */
        boolean take(ReadyQueue line, RecordView record);
    }

    private static final int NO_PRIORITY = -1;

    private final QueueState queue;
    private final Receiver receiver;
    private final BacklogMerge merge;
    private final Map<ReadyQueue, ScanCursor> cursors = new LinkedHashMap<>(2);

    /** The priority of the cursors that are in the merge. */
    private int mergedPriority = NO_PRIORITY;

    Scan(QueueState queue, Receiver receiver) {
        this.queue = queue;
        this.receiver = receiver;
        this.merge =
                new BacklogMerge(
                        queue.executor().delivery(),
                        queue.owner(),
                        queue.owner()::proceed,
                        _ -> {});
    }

    /**
     * Reads a bounded amount, and returns true if another run should follow immediately.
     *
     * @param lines the ready queues that have messages
     */
    boolean run(List<ReadyQueue> lines) {
        merge.reset();
        closeUnusedCursors();
        if (!receiver.hasCapacity()) {
            return false;
        }
        int priority = highestPriority(lines);
        if (priority != mergedPriority) {
            mergedPriority = priority;
            merge.clear();
        }
        for (ReadyQueue line : lines) {
            if (line.priority() == priority && hasUnexamined(line)) {
                merge.add(
                        cursors.computeIfAbsent(line, _ -> new ScanCursor(receiver, merge, line)));
            }
        }
        return priority != NO_PRIORITY && (merge.run() || highestPriority(lines) != priority);
    }

    private void closeUnusedCursors() {
        for (var each = cursors.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<ReadyQueue, ScanCursor> entry = each.next();
            if (entry.getKey().isEmpty() || !entry.getKey().source().isListed()) {
                entry.getValue().close();
                each.remove();
            }
        }
    }

    private int highestPriority(List<ReadyQueue> lines) {
        int highest = NO_PRIORITY;
        for (ReadyQueue line : lines) {
            if (line.priority() > highest && hasUnexamined(line)) {
                highest = line.priority();
            }
        }
        return highest;
    }

    private boolean hasUnexamined(ReadyQueue line) {
        ScanCursor cursor = cursors.get(line);
        return cursor == null ? !line.isEmpty() : cursor.hasRecords();
    }

    /** Returns true if every ready message has been examined. */
    boolean isExhausted() {
        return highestPriority(queue.dispatcher().lines()) == NO_PRIORITY;
    }

    /** Examines a message again if it is still ready. */
    void revisit(MessageSource source, long offset) {
        source.collect(
                0,
                line -> {
                    ScanCursor cursor = cursors.get(line);
                    if (cursor != null && line.waiting().contains(offset)) {
                        cursor.added(offset);
                    }
                });
    }

    /** Keeps reads in progress from delivering before the next run has checked the order. */
    void suspend() {
        merge.reset();
    }

    /** Discards the positions, so that a further run starts at the first message. */
    void clear() {
        cursors.values().forEach(ScanCursor::close);
        cursors.clear();
    }
}
