// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.offset;

import io.mortise.kernel.delivery.message.RecordView;

import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * Restores the order of ready messages that were {@linkplain StragglerCopy copied} from several
 * partitions into one. Each copy is read once for its merge key before any is delivered. Confined
 * to the queue's executor ({@code QueueExecutor}).
 */
public final class StragglerOrder {
    private record Copy(long key, long originalOffset, long offset) {}

    private final Offsets waiting;
    private final Offsets unread = new Offsets();
    private final PriorityQueue<Copy> sorted =
            new PriorityQueue<>(
                    Comparator.comparingLong(Copy::key).thenComparingLong(Copy::originalOffset));

    /**
     * Creates the order for a ready queue.
     *
     * @param waiting the live set of ready offsets
     */
    public StragglerOrder(Offsets waiting) {
        this.waiting = waiting;
        waiting.each(unread::add);
    }

    public void added(long offset) {
        unread.add(offset);
    }

    /** Returns true if the record was read only for its key. */
    public boolean sort(RecordView record) {
        return unread.remove(record.offset())
                && sorted.add(
                        new Copy(record.mergeKey(), record.originalOffset(), record.offset()));
    }

    /** Returns the offset to read next, or -1 if there is none or it is below {@code from}. */
    public long next(long from) {
        while (!unread.isEmpty() && !waiting.contains(unread.next(0))) {
            unread.remove(unread.next(0));
        }
        while (!sorted.isEmpty() && !waiting.contains(sorted.element().offset())) {
            sorted.remove();
        }
        long next =
                unread.isEmpty() && !sorted.isEmpty() ? sorted.element().offset() : unread.next(0);
        return next >= from ? next : -1;
    }
}
