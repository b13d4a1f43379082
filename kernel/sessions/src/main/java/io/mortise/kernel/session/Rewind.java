// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.feed.Feeds;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Subscription.RetainHandling;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Begins a replay by moving a session's positions back. The ordinary catch-up then delivers the
 * history and joins the feeds, so a replay needs no buffer and no state of its own. A session has
 * one position in a partition for all its filters, so its other filters get {@link FilterStarts} at
 * the former positions, and receive nothing twice. Used once, on the session's event loop.
 */
final class Rewind {
    /** The read positions of a session. */
    @FunctionalInterface
    interface Positions {
        /**
         * Moves a position back to an offset, unless it is earlier, and returns the former
         * progress.
         */
        FilterStarts.Progress rewind(Feed feed, long offset);
    }

    private final Feeds feeds;
    private final SessionSubscriptions subscriptions;
    private final FilterStarts filterStarts;
    private final Positions positions;
    private final Map<PartitionKey, Long> starts = new HashMap<>();
    private final Map<PartitionKey, Long> historyEnds = new HashMap<>();
    private final Map<PartitionKey, FilterStarts.Progress> former = new HashMap<>();

    Rewind(
            Feeds feeds,
            SessionSubscriptions subscriptions,
            FilterStarts filterStarts,
            Positions positions) {
        this.feeds = feeds;
        this.subscriptions = subscriptions;
        this.filterStarts = filterStarts;
        this.positions = positions;
    }

    /**
     * Returns a replay's subscription as the session keeps it. Other subscriptions are unchanged.
     */
    static Subscription withoutReplay(Subscription it) {
        return it.replay() == null
                ? it
                : new Subscription(
                        it.filter(),
                        it.maximumQos(),
                        it.noLocal(),
                        it.retainAsPublished(),
                        RetainHandling.DO_NOT_SEND,
                        it.identifier(),
                        it.exclusive());
    }

    /**
     * Moves the positions back for a subscription that the session has just added.
     *
     * @param backlogStart the first offset that an ordinary subscription to the same filter has yet
     *     to receive. The replay withholds nothing from there on
     * @return the first offset of the subscription in each partition that has a leader
     */
    Map<PartitionKey, Long> run(
            Subscription replay, ReplayStarts found, ToLongFunction<Feed> backlogStart) {
        for (PartitionKey partition : subscriptions.partitions(replay.filter())) {
            Feed feed = feeds.of(partition);
            if (feed != null) {
                rewind(feed, found.offset(replay, partition), backlogStart.applyAsLong(feed));
            }
        }
        List<String> others =
                subscriptions.all().stream()
                        .map(Subscription::filter)
                        .filter(it -> !it.equals(replay.filter()))
                        .map(AddressFilter::text)
                        .toList();
        filterStarts.advance(others, former);
        filterStarts.add(List.of(replay.filter().text()), starts);
        filterStarts.limitHistory(replay.filter().text(), found.startMillis(replay), historyEnds);
        return starts;
    }

    private void rewind(Feed feed, long offset, long backlogStart) {
        long start = Math.max(offset, feed.partition().logStartOffset());
        starts.put(feed.key(), Math.min(start, backlogStart));
        if (start < feed.partition().logEndOffset()) {
            historyEnds.put(feed.key(), Math.min(feed.partition().highWatermark(), backlogStart));
            former.put(feed.key(), positions.rewind(feed, start));
        }
    }
}
