// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.feed;

import io.mortise.kernel.delivery.append.AppendOrder;
import io.mortise.kernel.delivery.append.PartitionOrder;
import io.mortise.kernel.delivery.read.LogReader;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * Offers the new records of one event loop's feeds in the order of their stamps. A record waits
 * only if one of its subscribers also reads a partition that is blocked at an earlier stamp; it
 * then blocks its own feed. If that partition completes no write for a retry delay, it is stalled:
 * its subscribers are then {@linkplain Subscriber#detach detached}, so that the others do not wait
 * with them. Records without a stamp never wait. Confined to that event loop.
 *
 * @param <S> the type of the subscribers
 */
final class FeedMerge<S> {
    private static final Logger LOG = LoggerFactory.getLogger(FeedMerge.class);
    private static final long NOT_BLOCKED = PartitionOrder.NOTHING_PENDING;

    /** With more blocked inputs than this, each subscriber's search is cached for the run. */
    private static final int FEW_BLOCKED = 8;

    /** The number of retry delays (30 s) after which records stop waiting for a pending batch. */
    private static final int PAUSES_UNTIL_ABANDONED = 300;

    /**
     * The number of retry delays (1 s) after which an input that waits for the object store is
     * stalled.
     */
    private static final int PAUSES_UNTIL_STORE_STALLS = 10;

    /** The progress of the search through the blocked inputs for one subscriber. */
    private static final class Search<S> {
        int searched;
        @Nullable Input<S> earliest;
    }

    /** The merge state of one feed. Its {@code toString} names the partition. */
    abstract static class Input<S> {
        /** A lower bound for the stamps of the records that have yet to be offered. */
        private long bound;

        private long firstPending;
        private long abandonedPending = NOT_BLOCKED;
        private long blockedAt = NOT_BLOCKED;

        /** The value of {@link #blockedAt} at the last check for progress. */
        private long checkedAt = NOT_BLOCKED;

        /** The value of {@link #blockedAt} that did not change between two checks. */
        private long stalledAt = NOT_BLOCKED;

        /** The number of checks in a row at which the input has waited for the object store. */
        private int storeChecks;

        /** The input for which the next record had to wait. */
        private @Nullable Input<S> awaited;

        /** Returns true if the subscriber must get this input's records in append order. */
        abstract boolean isReadInOrderBy(S subscriber);

        /** Requests another run that includes this input. */
        abstract void requestRun();

        /**
         * Determines the records of this run, and returns the lowest stamp that may follow them.
         */
        abstract long begin();

        /** Returns true if records of this run are left. */
        abstract boolean hasRecords();

        /** Returns true if the records that are left can be read and may have stamps. */
        abstract boolean mayHaveStamps();

        /** Offers records for as long as the merge admits them. */
        abstract void offerRecords();

        /** Returns true if the next records must come from the object store. */
        boolean awaitsStore() {
            return false;
        }

        final boolean isBlocked() {
            return blockedAt != NOT_BLOCKED;
        }

        private boolean isStalled() {
            return isBlocked() && blockedAt == stalledAt;
        }

        private void checkProgress() {
            // Otherwise, an input with records only waits for a disk or another input.
            storeChecks = blockedAt == checkedAt && awaitsStore() ? storeChecks + 1 : 0;
            if (blockedAt == checkedAt
                    && !isStalled()
                    && (!hasRecords() || storeChecks >= PAUSES_UNTIL_STORE_STALLS)) {
                stalledAt = blockedAt;
                requestRun();
            }
            checkedAt = blockedAt;
        }
    }

    private final LogReader reader;
    private final AppendOrder order;
    private final boolean detaches;
    private final PriorityQueue<Input<S>> ready =
            new PriorityQueue<>((a, b) -> Long.compare(a.bound, b.bound));
    private final List<Input<S>> blocked = new ArrayList<>();
    private long earliestBlocked = NOT_BLOCKED;
    private long issued;
    private long limit;
    private boolean yielded;
    private boolean watching;
    private Map<S, Search<S>> searches = new HashMap<>();

    /**
     * Creates a merge.
     *
     * @param detaches true if the caller detaches subscribers that wait for a stalled input
     */
    FeedMerge(LogReader reader, AppendOrder order, boolean detaches) {
        this.detaches = detaches;
        this.reader = reader;
        this.order = order;
    }

    /**
     * Begins a run.
     *
     * @param issued the stamp up to which the caller adds every feed that has a record
     */
    void begin(long issued) {
        this.issued = issued;
        blocked.forEach(input -> input.blockedAt = NOT_BLOCKED);
        blocked.clear();
        ready.clear();
        searches = searches.isEmpty() ? searches : new HashMap<>();
        earliestBlocked = NOT_BLOCKED;
    }

    void add(Input<S> input) {
        long firstPending = input.begin();
        input.firstPending = firstPending == input.abandonedPending ? NOT_BLOCKED : firstPending;
        if (input.hasRecords()) {
            ready.add(input);
        } else {
            block(input);
        }
    }

    void run() {
        for (Input<S> input = ready.poll(); input != null; input = ready.poll()) {
            yielded = false;
            if (input.awaited == null
                    || input.awaited.blockedAt >= input.bound
                    || input.awaited.isStalled()) {
                input.awaited = null;
                limit = ready.isEmpty() ? Long.MAX_VALUE : ready.element().bound;
                input.offerRecords();
            }
            if (yielded) {
                ready.add(input);
            } else {
                block(input);
            }
        }
    }

    private void block(Input<S> input) {
        input.blockedAt =
                input.hasRecords() && input.mayHaveStamps()
                        ? input.bound
                        : Math.max(input.bound, input.firstPending);
        if (input.isBlocked()) {
            blocked.add(input);
            earliestBlocked = Math.min(earliestBlocked, input.blockedAt);
        }
    }

    /** Returns false if the input must stop before a record because another input comes first. */
    boolean isNext(Input<S> input, long stamp) {
        if (isForeign(stamp)) {
            return true;
        }
        input.bound = stamp;
        if (stamp > issued) {
            input.requestRun(); // The feeds of earlier records may be missing from this run.
            return false;
        }
        yielded = stamp > limit;
        return !yielded;
    }

    /** Returns true if any input is blocked before {@code stamp}. */
    boolean isBlockedBefore(long stamp) {
        return stamp > earliestBlocked;
    }

    /** Returns true if the input must stop because the subscriber awaits an earlier record. */
    boolean mustWait(Input<S> input, long stamp, S subscriber) {
        Input<S> blocker = blocker(subscriber, stamp);
        input.awaited = blocker == null || blocker.isStalled() ? null : blocker;
        return input.awaited != null;
    }

    /**
     * Returns an input that may still offer the subscriber a record before {@code stamp}, or null.
     */
    @Nullable Input<S> blocker(S subscriber, long stamp) {
        if (stamp <= earliestBlocked || isForeign(stamp)) {
            return null;
        }
        Search<S> search =
                blocked.size() > FEW_BLOCKED
                        ? searches.computeIfAbsent(subscriber, _ -> new Search<>())
                        : new Search<>();
        while (search.earliest == null || search.earliest.blockedAt >= stamp) {
            if (search.searched == blocked.size()) {
                return null;
            }
            Input<S> other = blocked.get(search.searched++);
            if ((search.earliest == null || other.blockedAt < search.earliest.blockedAt)
                    && other.isReadInOrderBy(subscriber)) {
                search.earliest = other;
            }
        }
        if (!watching) {
            watch(issued, PAUSES_UNTIL_ABANDONED);
        }
        return search.earliest;
    }

    /**
     * Looks for stalled inputs after each retry delay, and stops waiting for batches before {@code
     * stamp} if they are still pending after {@code pauses} retry delays.
     */
    private void watch(long stamp, int pauses) {
        watching = true;
        reader.later(
                () -> {
                    watching = false;
                    if (detaches) {
                        blocked.forEach(Input::checkProgress);
                    }
                    if (earliestBlocked < stamp && pauses > 1) {
                        watch(stamp, pauses - 1);
                    } else if (!blocked.isEmpty()) {
                        blocked.stream()
                                .filter(it -> pauses == 1 && it.firstPending < stamp)
                                .forEach(FeedMerge::abandon);
                        watch(issued, PAUSES_UNTIL_ABANDONED);
                    }
                });
    }

    private static void abandon(Input<?> input) {
        LOG.warn(
                "A write to {} has not completed for 30 s. Delivery continues from other"
                        + " partitions, so its messages may arrive out of order. Check the disk",
                input);
        input.abandonedPending = input.firstPending;
        input.requestRun();
    }

    /**
     * Returns true if a stamp comes from a clock that was ahead of this node's. Waiting for such a
     * stamp might never end.
     */
    private boolean isForeign(long stamp) {
        return stamp > issued && stamp > order.issued();
    }
}
