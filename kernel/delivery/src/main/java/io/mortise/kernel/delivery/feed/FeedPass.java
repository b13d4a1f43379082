// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.feed;

import io.mortise.kernel.delivery.message.BatchWalk;
import io.mortise.kernel.delivery.message.BatchWalk.Suspension;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.spi.broker.FetchedBatches;

import org.jspecify.annotations.Nullable;

/**
 * One pass of a {@link Feed} over its log, which a {@link FeedMerge} can interrupt before any
 * stamped record. Batches are retained only until the end of the run. Confined to the feed's event
 * loop.
 */
abstract class FeedPass extends FeedMerge.Input<Subscriber> implements BatchWalk.Visitor {
    /** The bytes charged to a run's budget for each record, in addition to its payload. */
    private static final int RECORD_OVERHEAD_BYTES = 32;

    private final Feed feed;
    private final FeedMerge<Subscriber> merge;
    private @Nullable Suspension suspension;
    private @Nullable FetchedBatches held;
    private int budgetBytes;
    private boolean stopped;

    FeedPass(Feed feed, FeedMerge<Subscriber> merge) {
        this.feed = feed;
        this.merge = merge;
    }

    /** Returns the next batches, or null if none can be read now. */
    abstract @Nullable FetchedBatches read();

    /** Offers the records of borrowed batches and advances the position. */
    abstract void offer(FetchedBatches batches);

    /** Moves the position within one batch. */
    abstract void moveTo(long offset);

    @Override
    final boolean isReadInOrderBy(Subscriber subscriber) {
        return subscriber.readsInOrder(feed);
    }

    @Override
    final void requestRun() {
        feed.requestRun();
    }

    @Override
    public final String toString() {
        return "topic '" + feed.topic().name() + "' partition " + feed.key().index();
    }

    final void beginRun(int budget) {
        release(); // A failed run may not have released its batches.
        budgetBytes = budget;
        merge.add(this);
    }

    final void endRun() {
        release();
        if (budgetBytes <= 0 && hasRecords()) {
            feed.requestRun();
        }
    }

    @Override
    final void offerRecords() {
        stopped = false;
        if (suspension != null) {
            resume(suspension);
        }
        while (!stopped && hasRecords() && budgetBytes > 0) {
            FetchedBatches batches = read();
            held = batches;
            if (batches == null || batches.sizeInBytes() == 0) {
                return;
            }
            int budgetAfterAll = budgetBytes - batches.sizeInBytes();
            offer(batches);
            suspension = feed.owner().walk().takeSuspension();
            if (!stopped) {
                budgetBytes = budgetAfterAll;
                release();
            }
        }
    }

    private void resume(Suspension suspended) {
        moveTo(
                feed.owner()
                        .walk()
                        .resume(suspended, feed.source(), feed.owner().nowMillis(), this));
        if (!stopped) {
            release();
        }
    }

    private void release() {
        suspension = null;
        if (held != null) {
            held.close();
            held = null;
        }
    }

    final long walk(FetchedBatches batches, long from) {
        return feed.owner()
                .walk()
                .walk(batches, feed.source(), from, feed.owner().nowMillis(), this);
    }

    /** Stops this pass for the rest of the run. */
    final void stop() {
        stopped = true;
    }

    final boolean isStopped() {
        return stopped;
    }

    @Override
    public final boolean isNext(long stamp) {
        stopped = !merge.isNext(this, stamp);
        return !stopped;
    }

    /** Returns a record's targets, or null if one of them must first get an earlier record. */
    final Target @Nullable [] targets(RecordView record) {
        Target[] targets = feed.owner().match(record).targets();
        stopped = mustWait(record.orderStamp(), targets);
        budgetBytes -= stopped ? 0 : record.payloadBytes() + RECORD_OVERHEAD_BYTES;
        return stopped ? null : targets;
    }

    private boolean mustWait(long stamp, Target[] targets) {
        for (int i = 0; merge.isBlockedBefore(stamp) && i < targets.length; i++) {
            if (merge.mustWait(this, stamp, targets[i].subscriber())) {
                return true;
            }
        }
        return false;
    }
}
