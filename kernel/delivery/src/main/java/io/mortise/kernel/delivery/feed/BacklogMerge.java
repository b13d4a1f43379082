// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.feed;

import io.mortise.kernel.delivery.message.RecordView;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Consumer;

/**
 * Reads one subscriber's backlog from several partitions in the order of {@link
 * RecordView#mergeKey}. The merge stores one key for each partition and no records: an input reads
 * until it reaches a record that is not {@linkplain #admits admitted}. The inputs stay sorted
 * between runs, so the cost of a run does not grow with the number of partitions. Confined to the
 * subscriber's event loop.
 */
public final class BacklogMerge {
    private static final Logger LOG = LoggerFactory.getLogger(BacklogMerge.class);

    /** Bounds the memory of a subscriber that is behind in many partitions. */
    private static final int MAX_CONCURRENT_READS = 16;

    /** The maximum number of partition switches before a run yields the event loop. */
    private static final int MAX_SWITCHES = 1024;

    private static final long UNKNOWN = -1;

    /** The backlog in one partition. */
    public abstract static class Input {
        /** The key of the next record if {@link #exact}, otherwise a lower bound. */
        private long bound = UNKNOWN;

        private boolean exact;
        private boolean skipped;

        /** The merge that this input was added to, or null. */
        private @Nullable BacklogMerge merge;

        /** The position in that merge's heap. */
        int index;

        /** Returns true if records are left to read. */
        protected abstract boolean hasRecords();

        /** Reads a bounded amount, and returns true if another step can follow at once. */
        public abstract boolean step();

        /**
         * Returns true while a read is in progress. The completion of the read triggers another
         * run.
         */
        protected abstract boolean reading();

        /**
         * Returns true if the partition is unavailable, so that other inputs must not wait for it.
         */
        protected abstract boolean isUnavailable();

        /** Returns true if this input's records precede those of other inputs with the same key. */
        protected boolean winsTies() {
            return false;
        }

        /** Returns a lower bound for the key of the next record. */
        public final long bound() {
            return bound;
        }

        /** Sets the bound to the key of the next record. */
        protected final void nextIs(RecordView record) {
            setBound(record.mergeKey(), true);
        }

        /** Resets the bound because the next record has changed and may have a lower key. */
        protected final void nextIsUnknown() {
            setBound(UNKNOWN, false);
        }

        /** Raises the bound for a record that the input skipped without consulting the merge. */
        protected final void passed(RecordView record) {
            setBound(Math.max(bound, record.orderStamp()), false);
        }

        private void setBound(long key, boolean isExact) {
            boolean moves = key != bound;
            bound = key;
            exact = isExact;
            if (merge != null && moves) {
                merge.heap.update(this);
            }
        }

        /** Removes this input from its merge, if any. */
        public final void leaveMerge() {
            if (merge != null) {
                merge.remove(this);
            }
        }
    }

    private final DeliveryLoop loop;
    private final Subscriber subscriber;
    private final Runnable requestRun;
    private final Consumer<Input> onExhausted;
    private final InputHeap heap = new InputHeap();

    /** The inputs whose next record may be unknown, which can be read ahead. */
    private final SequencedSet<Input> unknown = new LinkedHashSet<>(0);

    /** The inputs that were reading ahead at the end of the last run. */
    private final List<Input> readingAhead = new ArrayList<>(0);

    /** The input that may deliver records up to {@link #limit}, also when its read completes. */
    private @Nullable Input current;

    private long limit;
    private boolean running;
    private boolean yielded;
    private boolean awaitsFeeds;

    /**
     * Creates a merge.
     *
     * @param requestRun schedules another call of {@link #run}
     * @param onExhausted called with an input that was removed because it has no records left
     */
    public BacklogMerge(
            DeliveryLoop loop,
            Subscriber subscriber,
            Runnable requestRun,
            Consumer<Input> onExhausted) {
        this.loop = loop;
        this.subscriber = subscriber;
        this.requestRun = requestRun;
        this.onExhausted = onExhausted;
    }

    /** Adds an input unless the merge has it already. */
    public void add(Input input) {
        if (input.merge == null) {
            input.merge = this;
            heap.add(input);
            current = null;
        }
        if (!input.exact) {
            unknown.add(input);
        }
    }

    /** Adds an input if it has records, and returns true if so. */
    public boolean addIfHasRecords(Input input) {
        boolean hasRecords = input.hasRecords();
        if (hasRecords) {
            add(input);
        }
        return hasRecords;
    }

    private void remove(Input input) {
        heap.remove(input);
        input.merge = null;
        unknown.remove(input);
        readingAhead.remove(input);
    }

    /** Removes all inputs. */
    public void clear() {
        for (Input input = heap.first(); input != null; input = heap.first()) {
            remove(input);
        }
        current = null;
    }

    /** Reads until the subscriber is full, and returns true if another run can follow at once. */
    public boolean run() {
        List<Input> unavailable = new ArrayList<>(0);
        running = true;
        try {
            return merge(unavailable);
        } finally {
            running = false;
            Input reader = current;
            unavailable.forEach(this::add);
            current = reader;
        }
    }

    private boolean merge(List<Input> unavailable) {
        current = null;
        int steps = heap.size();
        int switches = heap.size() + MAX_SWITCHES;
        for (Input input = heap.first();
                input != null && steps > 0 && switches > 0;
                input = heap.first()) {
            if (removeIfExhausted(input)) {
                continue;
            }
            Input second = heap.second();
            current = input;
            limit = second == null ? Long.MAX_VALUE : limit(input, second);
            yielded = false;
            boolean more = input.step();
            if (removeIfExhausted(input)) {
                continue;
            }
            if (!input.exact) {
                unknown.add(input);
            }
            if (yielded) {
                switches--;
            } else if (more) {
                steps--;
            } else if (input.isUnavailable()) {
                input.leaveMerge();
                unavailable.add(input);
                warnOnce(input);
            } else {
                if (input.reading()) {
                    readAhead(input);
                }
                return false;
            }
        }
        current = null;
        return heap.size() > 0;
    }

    private boolean removeIfExhausted(Input input) {
        if (input.merge != null && !input.hasRecords()) {
            remove(input);
            onExhausted.accept(input);
        }
        return input.merge == null;
    }

    private static long limit(Input first, Input second) {
        return second.winsTies() && !first.winsTies() ? second.bound - 1 : second.bound;
    }

    /** Lets the other inputs find their next record while the first input waits for a disk read. */
    private void readAhead(Input first) {
        for (Input input : List.copyOf(readingAhead)) {
            if (!input.reading()) {
                readingAhead.remove(input);
                keepIfUnknown(input);
            }
        }
        for (int i = unknown.size();
                i > 0 && !unknown.isEmpty() && readingAhead.size() + 1 < MAX_CONCURRENT_READS;
                i--) {
            Input input = unknown.removeFirst();
            if (input.exact || input.equals(first) || readingAhead.contains(input)) {
                continue;
            }
            if (!input.reading() && input.hasRecords()) {
                input.step();
            }
            if (input.reading() && input.merge != null) {
                readingAhead.add(input);
            } else {
                keepIfUnknown(input);
            }
        }
    }

    private void keepIfUnknown(Input input) {
        if (!removeIfExhausted(input) && !input.exact) {
            unknown.add(input);
        }
    }

    private void warnOnce(Input input) {
        if (!input.skipped && heap.size() > 0) {
            input.skipped = true;
            LOG.warn(
                    "Cannot read {}. Delivery to {} continues from other partitions, so these"
                            + " messages will arrive out of order",
                    input,
                    subscriber);
        }
    }

    /** Returns true if an input may deliver its next record now. Otherwise a later run retries. */
    public boolean admits(Input input, RecordView record) {
        input.nextIs(record);
        if (!input.equals(current) || input.bound > limit) {
            yielded = true;
            if (!running) {
                requestRun.run();
            }
            return false;
        }
        // A subscriber that resumes, or that was detached, can find a record whose predecessor no
        // feed has offered yet.
        if ((subscriber.keepsPosition() || loop.runner().mayHaveDetachedAt(record.orderStamp()))
                && loop.runner().hasEarlier(subscriber, record.orderStamp())) {
            awaitFeeds();
            return false;
        }
        input.exact = false;
        return true;
    }

    private void awaitFeeds() {
        if (!awaitsFeeds) {
            awaitsFeeds = true;
            loop.runner()
                    .afterNextRun(
                            () -> {
                                awaitsFeeds = false;
                                requestRun.run();
                            });
        }
    }

    /** Called when an input may have a new first record, which a pending read must not overtake. */
    public void reset() {
        current = null;
    }
}
