// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.feed;

import io.mortise.kernel.delivery.message.RecordView;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Reads one subscriber's backlog from several partitions in the order of {@link
 * RecordView#mergeKey}. The merge stores one key for each partition and no records: an input reads
 * until it reaches a record that is not {@linkplain #admits admitted}. Confined to the subscriber's
 * event loop.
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
            bound = record.mergeKey();
            exact = true;
        }

        /** Resets the bound because the next record has changed and may have a lower key. */
        protected final void nextIsUnknown() {
            bound = UNKNOWN;
            exact = false;
        }

        /** Raises the bound for a record that the input skipped without consulting the merge. */
        protected final void passed(RecordView record) {
            bound = Math.max(bound, record.orderStamp());
            exact = false;
        }
    }

    private final DeliveryLoop loop;
    private final Subscriber subscriber;
    private final Runnable requestRun;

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
     */
    public BacklogMerge(DeliveryLoop loop, Subscriber subscriber, Runnable requestRun) {
        this.loop = loop;
        this.subscriber = subscriber;
        this.requestRun = requestRun;
    }

    /** Reads until the subscriber is full, and returns true if another run can follow at once. */
    public boolean run(List<? extends Input> inputs) {
        running = true;
        try {
            return merge(inputs);
        } finally {
            running = false;
        }
    }

    private boolean merge(List<? extends Input> inputs) {
        current = null;
        var heap = new PriorityQueue<Input>(Math.max(1, inputs.size()), BacklogMerge::compare);
        for (Input input : inputs) {
            if (input.hasRecords()) {
                heap.add(input);
            }
        }
        int steps = heap.size();
        int switches = heap.size() + MAX_SWITCHES;
        while (!heap.isEmpty() && steps > 0 && switches > 0) {
            Input input = heap.remove();
            current = input;
            limit = heap.isEmpty() ? Long.MAX_VALUE : limit(input, heap.element());
            yielded = false;
            boolean more = input.step();
            if (!input.hasRecords()) {
                continue;
            }
            if (yielded) {
                switches--;
                heap.add(input);
            } else if (more) {
                steps--;
                heap.add(input);
            } else if (input.isUnavailable()) {
                warnOnce(input, heap);
            } else {
                if (input.reading()) {
                    findNextRecords(heap);
                }
                return false;
            }
        }
        current = null;
        return !heap.isEmpty();
    }

    private static int compare(Input a, Input b) {
        return a.bound == b.bound
                ? Boolean.compare(b.winsTies(), a.winsTies())
                : Long.compare(a.bound, b.bound);
    }

    private static long limit(Input first, Input second) {
        return second.winsTies() && !first.winsTies() ? second.bound - 1 : second.bound;
    }

    /** Lets the other inputs find their next record while the first input waits for a disk read. */
    private static void findNextRecords(Collection<Input> inputs) {
        List<Input> unknown = inputs.stream().filter(it -> !it.exact).toList();
        long reads = 1 + unknown.stream().filter(Input::reading).count();
        for (Input input : unknown) {
            if (reads < MAX_CONCURRENT_READS && !input.reading()) {
                input.step();
                reads += input.reading() ? 1 : 0;
            }
        }
    }

    private void warnOnce(Input input, Collection<Input> others) {
        if (!input.skipped && !others.isEmpty()) {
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
