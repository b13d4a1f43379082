// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.feed;

import io.mortise.kernel.delivery.append.AppendOrder;
import io.mortise.kernel.delivery.append.PartitionOrder;
import io.mortise.kernel.delivery.read.LogReader;
import io.mortise.kernel.record.OrderStamp;
import io.mortise.spi.broker.Partition.Visibility;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs the feeds of one event loop that have new or pending records. All feeds run in one task so
 * that they can be merged: first the visible records, then the QoS 0 messages that are not durable
 * yet. Confined to that event loop unless a method states otherwise.
 */
public final class FeedRunner implements AppendOrder.NewPartitionListener {
    private static final int RUN_BYTES = 512 * 1024;

    private final DeliveryLoop owner;
    private final AppendOrder order;
    private final FeedMerge<Subscriber> visible;
    private final FeedMerge<Subscriber> ahead;
    private final List<Entry> active = new ArrayList<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Runnable task = this::runScheduled;
    private List<Runnable> afterRun = new ArrayList<>(0);
    private boolean running;
    private boolean feedOpened;

    /** The highest stamp at which a subscriber was detached. */
    private long detachedStamp = OrderStamp.NONE;

    /** The QoS 0 messages below this stamp are durable, and were offered. */
    private volatile long qos0OfferedBelow;

    // Guarded by this.
    private final List<Entry> activated = new ArrayList<>();
    private final List<PartitionOrder> announced = new ArrayList<>(0);

    FeedRunner(DeliveryLoop owner, AppendOrder order) {
        this.owner = owner;
        this.order = order;
        this.visible = new FeedMerge<>(owner.reader(), order, true);
        this.ahead = new FeedMerge<>(owner.reader(), order, false);
    }

    /** The scheduling state of one feed. */
    final class Entry {
        private final Feed feed;
        private volatile boolean isActivated;
        private boolean isActive;

        Entry(Feed feed) {
            this.feed = feed;
            feedOpened = true;
        }

        /** Includes the feed in the next run without scheduling a run. Thread-safe. */
        void activate() {
            if (isActivated) {
                return;
            }
            synchronized (FeedRunner.this) {
                if (!isActivated) {
                    activated.add(this);
                    isActivated = true;
                }
            }
        }
    }

    FeedMerge<Subscriber> visible() {
        return visible;
    }

    FeedMerge<Subscriber> ahead() {
        return ahead;
    }

    /**
     * Ensures that a new partition's feed is opened before any later record is offered.
     * Thread-safe.
     */
    @Override
    public void announce(PartitionOrder partition) {
        synchronized (this) {
            announced.add(partition);
        }
        schedule();
    }

    /**
     * Returns true if a QoS 0 message may not be durable yet. Otherwise nothing can be offered
     * early, and an append needs no run until it is durable. Thread-safe.
     */
    boolean mayOfferEarly() {
        return order.issuedAfterQos0() > qos0OfferedBelow;
    }

    /** Requests a run. Thread-safe. */
    void schedule() {
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            owner.turn().execute(task);
        }
    }

    private void runScheduled() {
        scheduled.set(false);
        run();
    }

    /**
     * Runs the feeds if one was opened since the last run. A new feed starts at its log's end,
     * possibly after records that the last run did not see.
     */
    void runIfFeedOpened() {
        if (feedOpened) {
            run();
        }
    }

    void run() {
        if (running) {
            schedule();
            return;
        }
        running = true;
        try {
            offerRecords();
        } finally {
            running = false;
        }
        if (!afterRun.isEmpty()) {
            afterRun.forEach(owner.turn()::execute);
            afterRun = new ArrayList<>(0);
        }
    }

    private void offerRecords() {
        long afterQos0 = order.issuedAfterQos0();
        long issued = order.issued(); // Read first: feeds are activated before a stamp is issued.
        openAnnounced();
        collectActivated();
        feedOpened = false;
        int budgetBytes = Math.max(LogReader.STEP_BYTES, RUN_BYTES / Math.max(1, active.size()));
        owner.beginRun();
        visible.begin(issued);
        active.forEach(entry -> entry.feed.beginRun(budgetBytes));
        visible.run();
        if (!visible.isBlockedBefore(afterQos0)) {
            qos0OfferedBelow = afterQos0;
        }
        ahead.begin(issued);
        if (owner.sees() == Visibility.SEQUENCED && mayOfferEarly()) {
            active.forEach(entry -> entry.feed.beginAhead(budgetBytes));
            ahead.run();
        }
        owner.endRun();
        active.forEach(entry -> entry.isActive = entry.feed.endRun());
        active.removeIf(entry -> !entry.isActive);
    }

    private void openAnnounced() {
        List<PartitionOrder> partitions;
        synchronized (this) {
            if (announced.isEmpty()) {
                return;
            }
            partitions = List.copyOf(announced);
            announced.clear();
        }
        for (PartitionOrder partition : partitions) {
            if (owner.feeds().of(partition.key()) == null
                    && owner.services().topics().find(partition.key().topic()) != null) {
                owner.feeds().changed(partition.topic());
            }
        }
    }

    private synchronized void collectActivated() {
        for (Entry entry : activated) {
            entry.isActivated = false;
            if (!entry.isActive) {
                entry.isActive = true;
                active.add(entry);
            }
        }
        activated.clear();
    }

    /** Returns true if a feed may still offer the subscriber a record before {@code stamp}. */
    public boolean hasEarlier(Subscriber subscriber, long stamp) {
        return visible.blocker(subscriber, stamp) != null;
    }

    /** Records that a feed has passed a record for which one of its subscribers must wait. */
    void detachedAt(long stamp) {
        detachedStamp = Math.max(detachedStamp, stamp);
    }

    /** Returns true if a feed may have passed this stamp without waiting for earlier records. */
    boolean mayHaveDetachedAt(long stamp) {
        return stamp <= detachedStamp;
    }

    /**
     * Runs a task after the next run. A run is guaranteed while {@link #hasEarlier} returns true.
     */
    public void afterNextRun(Runnable then) {
        afterRun.add(then);
    }

    /** Runs a task once the subscriber has been offered all records that were stamped so far. */
    public void afterOffering(Subscriber subscriber, Runnable then) {
        long stamp = order.issued();
        run();
        afterOffering(subscriber, stamp, then);
    }

    private void afterOffering(Subscriber subscriber, long stamp, Runnable then) {
        if (running || hasEarlier(subscriber, stamp)) {
            afterNextRun(() -> afterOffering(subscriber, stamp, then));
        } else {
            then.run();
        }
    }
}
