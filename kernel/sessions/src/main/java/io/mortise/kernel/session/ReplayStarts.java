// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.PublishSequence;
import io.mortise.kernel.delivery.feed.DeliveryLoop;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.routing.TopicSelection;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.ReplayStart;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * Finds the offsets at which the replays of one subscribe request begin, one partition at a time.
 * Confined to the session's event loop.
 */
final class ReplayStarts {
    /** The maximum number of replays in one request. */
    static final int MAX_PER_REQUEST = 16;

    private static final Refusal UNFINISHED =
            new Refusal(Reason.NOT_READY, "the connection ended before the replay began");

    private record Search(Subscription subscription, PartitionKey partition) {}

    private final DeliveryLoop delivery;
    private final SessionSubscriptions subscriptions;
    private final BooleanSupplier closed;
    private final Topics topics;
    private final long nowMillis;
    private final Map<Subscription, Map<PartitionKey, Long>> offsets = new HashMap<>();
    private final Map<Subscription, Refusal> refusals = new HashMap<>();
    private final ArrayDeque<Search> searches = new ArrayDeque<>();
    private boolean finished;

    private ReplayStarts(
            DeliveryLoop delivery, SessionSubscriptions subscriptions, BooleanSupplier closed) {
        this.delivery = delivery;
        this.subscriptions = subscriptions;
        this.closed = closed;
        this.topics = delivery.services().topics();
        this.nowMillis = delivery.services().clock().wallMillis();
    }

    /**
     * Begins the search, and makes the client's later requests wait until it ends.
     *
     * @param closed returns true once the connection has ended
     * @return null if no subscription has a replay
     */
    static @Nullable ReplayStarts find(
            DeliveryLoop delivery,
            SessionSubscriptions subscriptions,
            BooleanSupplier closed,
            List<Subscription> asked,
            PublishSequence requests,
            SessionHost host) {
        List<Subscription> replays = asked.stream().filter(it -> it.replay() != null).toList();
        if (replays.isEmpty()) {
            return null;
        }
        var starts = new ReplayStarts(delivery, subscriptions, closed);
        replays.forEach(starts::plan);
        requests.hold();
        host.whenCurrent(delivery.turn(), () -> starts.searchNext(requests));
        return starts;
    }

    private void plan(Subscription subscription) {
        ReplayStart start = Objects.requireNonNull(subscription.replay());
        boolean anyTopic =
                TopicSelection.isWildcard(TopicSelection.firstLevel(subscription.filter()));
        if (subscription.filter().shared()
                || (anyTopic && start.kind() == ReplayStart.Kind.OFFSET)) {
            refusals.put(
                    subscription,
                    new Refusal(
                            Reason.INVALID_REQUEST,
                            "a replay cannot be shared, and an offset needs a first level without"
                                    + " wildcards"));
        } else if (offsets.size() >= MAX_PER_REQUEST) {
            refusals.put(
                    subscription,
                    new Refusal(
                            Reason.QUOTA_EXCEEDED,
                            "a request may have " + MAX_PER_REQUEST + " replays"));
        } else if (offsets.putIfAbsent(subscription, new HashMap<>()) == null) {
            for (PartitionKey partition : subscriptions.partitions(subscription.filter())) {
                searches.add(new Search(subscription, partition));
            }
        }
    }

    private void searchNext(PublishSequence requests) {
        while (!searches.isEmpty() && !closed.getAsBoolean()) {
            if (!search(searches.remove(), requests)) {
                return;
            }
        }
        finished = searches.isEmpty();
        requests.release();
    }

    /** Returns false if the result comes later; the remaining searches are then resumed. */
    private boolean search(Search search, PublishSequence requests) {
        Topic topic = topics.find(search.partition.topic());
        if (topic == null) {
            return true;
        }
        Partition partition = topic.partition(search.partition.index());
        if (partition == null) {
            refusals.put(
                    search.subscription,
                    new Refusal(
                            Reason.NOT_READY,
                            "a partition of topic '" + topic.name() + "' has no leader"));
            return true;
        }
        // Read before the search, so that a record which the search does not see is replayed.
        long end = partition.highWatermark();
        ReplayStart start = Objects.requireNonNull(search.subscription.replay());
        if (start.kind() == ReplayStart.Kind.OFFSET) {
            found(
                    search,
                    isNamedBy(search.subscription, topic) ? Math.min(start.value(), end) : end);
            return true;
        }
        long millis = startMillis(search.subscription);
        if (millis <= 0 || end <= partition.logStartOffset()) {
            found(search, 0);
            return true;
        }
        partition.offsetForTimestamp(
                millis,
                delivery.turn()::execute,
                (offset, _, _, refusal) -> {
                    if (refusal == null) {
                        found(search, offset < 0 ? end : Math.min(offset, end));
                    } else {
                        refusals.put(search.subscription, refusal);
                    }
                    searchNext(requests);
                });
        return false;
    }

    /** Returns false for the catch-all topic if the filter's first level is a topic of its own. */
    private boolean isNamedBy(Subscription subscription, Topic topic) {
        Topic named =
                topics.find(delivery.tenant(), TopicSelection.firstLevel(subscription.filter()));
        return named == null || named.id().equals(topic.id());
    }

    private void found(Search search, long offset) {
        Objects.requireNonNull(offsets.get(search.subscription)).put(search.partition, offset);
    }

    /** Returns the reason why a requested replay cannot begin, or null. */
    @Nullable Refusal refusal(Subscription subscription) {
        return finished ? refusals.get(subscription) : UNFINISHED;
    }

    /**
     * Returns the first offset of a replay, which is 0 in a partition that is newer than the
     * search.
     */
    long offset(Subscription subscription, PartitionKey partition) {
        return offsets.getOrDefault(subscription, Map.of()).getOrDefault(partition, 0L);
    }

    /** Returns the time at which a replay begins. It is not positive if there is no such time. */
    long startMillis(Subscription subscription) {
        ReplayStart start = Objects.requireNonNull(subscription.replay());
        if (start.kind() == ReplayStart.Kind.OFFSET) {
            return 0;
        }
        return start.kind() == ReplayStart.Kind.AGE ? nowMillis - start.value() : start.value();
    }
}
