// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.feed.ClientSubscriber;
import io.mortise.kernel.delivery.feed.DeliveryLoop;
import io.mortise.kernel.delivery.feed.SubscriberFilter;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.routing.AddressMapping;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.kernel.routing.TopicSelection;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The non-shared subscriptions of one connected session. Confined to the session's event loop. */
final class SessionSubscriptions {
    private static final RecentValues<Map<String, Integer>> SINGLE_LEVELS = new RecentValues<>();

    private final ClientSubscriber session;
    private final DeliveryLoop delivery;
    private final int fewPartitions;
    private final Map<String, SubscriberFilter> bounds = HashMap.newHashMap(1);

    /**
     * The number of filters for each literal first level. Reserved levels are not counted. The map
     * is immutable and shared by sessions until it needs a second level.
     */
    private Map<String, Integer> firstLevels = Map.of();

    /** How many filters begin with a wildcard. */
    private int wildcards;

    private int noLocals;

    /**
     * Creates an empty set.
     *
     * @param fewPartitions the number of partitions above which a wildcard {@link
     *     #coversManyTopics}
     */
    SessionSubscriptions(ClientSubscriber session, DeliveryLoop delivery, int fewPartitions) {
        this.fewPartitions = fewPartitions;
        this.session = session;
        this.delivery = delivery;
    }

    /** Returns true if any subscription has the No Local option. */
    boolean anyNoLocal() {
        return noLocals > 0;
    }

    /**
     * Adds or replaces a subscription.
     *
     * @return true if the subscription is new
     */
    boolean add(Subscription subscription) {
        SubscriberFilter old =
                bounds.put(subscription.filter().text(), delivery.subscribe(session, subscription));
        noLocals += subscription.noLocal() ? 1 : 0;
        count(subscription.filter(), 1);
        if (old != null) {
            release(old);
        }
        return old == null;
    }

    /** Removes a subscription. Returns true if it existed. */
    boolean remove(AddressFilter filter) {
        SubscriberFilter bound = bounds.remove(filter.text());
        if (bound != null) {
            release(bound);
        }
        return bound != null;
    }

    private void release(@Nullable SubscriberFilter bound) {
        if (bound != null) {
            noLocals -= bound.noLocal() ? 1 : 0;
            count(bound.filter(), -1);
            delivery.unsubscribe(bound);
        }
    }

    private void count(AddressFilter filter, int change) {
        String first = TopicSelection.firstLevel(filter);
        if (TopicSelection.isWildcard(first)) {
            wildcards += change;
        } else if (!AddressMapping.isReserved(first)) {
            countLiteral(first, change);
        }
    }

    private void countLiteral(String first, int change) {
        boolean wasShared = !(firstLevels instanceof HashMap);
        Map<String, Integer> counts = wasShared ? new HashMap<>(firstLevels) : firstLevels;
        counts.merge(first, change, (a, b) -> a + b == 0 ? null : a + b);
        boolean shares =
                wasShared && counts.size() <= 1 && first.length() <= RecentValues.MAX_TEXT_CHARS;
        firstLevels = shares ? SINGLE_LEVELS.share(Map.copyOf(counts)) : counts;
    }

    boolean contains(AddressFilter filter) {
        return bounds.containsKey(filter.text());
    }

    @Nullable Subscription find(AddressFilter filter) {
        SubscriberFilter bound = bounds.get(filter.text());
        return bound == null ? null : bound.subscription();
    }

    Collection<SubscriberFilter> filters() {
        return bounds.values();
    }

    int size() {
        return bounds.size();
    }

    /** Removes all subscriptions. */
    void clear() {
        bounds.values().forEach(this::release);
        bounds.clear();
    }

    /** Returns true if records of the topic may match a subscription. */
    boolean mayHold(Topic topic) {
        boolean named =
                isCatchAll(topic) ? !firstLevels.isEmpty() : firstLevels.containsKey(topic.name());
        return !topic.internal() && (wildcards > 0 || named);
    }

    private static boolean isCatchAll(Topic topic) {
        return topic.name().equals(TopicNames.CATCH_ALL);
    }

    /** Returns true if a filter may match in every topic, and there are many partitions. */
    boolean coversManyTopics() {
        return wildcards > 0 && delivery.feeds().partitionCount() > fewPartitions;
    }

    /** Returns the partitions whose records may match a subscription. */
    Set<PartitionKey> partitions() {
        return partitions(wildcards > 0, firstLevels.keySet());
    }

    /** Returns the partitions whose records may match a filter. */
    Set<PartitionKey> partitions(AddressFilter filter) {
        String first = TopicSelection.firstLevel(filter);
        return partitions(
                TopicSelection.isWildcard(first),
                AddressMapping.isReserved(first) ? Set.of() : Set.of(first));
    }

    /** Returns the partitions of all topics, or of the named ones and the catch-all. */
    Set<PartitionKey> partitions(boolean all, Set<String> names) {
        Topics topics = delivery.services().topics();
        Set<PartitionKey> partitions = new LinkedHashSet<>();
        if (all) {
            topics.all(delivery.tenant()).forEach(topic -> add(topic, partitions));
        } else if (!names.isEmpty()) {
            names.forEach(name -> add(topics.find(delivery.tenant(), name), partitions));
            add(topics.find(delivery.tenant(), TopicNames.CATCH_ALL), partitions);
        }
        return partitions;
    }

    private static void add(@Nullable Topic topic, Set<PartitionKey> partitions) {
        int count = topic == null || topic.internal() ? 0 : topic.partitionCount();
        for (int i = 0; i < count; i++) {
            partitions.add(SessionFields.shared(new PartitionKey(topic.id(), i)));
        }
    }

    /** Returns true if a filter other than the one just added begins with a wildcard. */
    boolean hadWildcardBefore(AddressFilter added) {
        return wildcards > (TopicSelection.isWildcard(TopicSelection.firstLevel(added)) ? 1 : 0);
    }

    /**
     * Returns true if a filter other than the one just added names the topic or, for the catch-all
     * topic, begins with any literal level.
     */
    boolean hadLiteralBefore(AddressFilter added, Topic topic) {
        String first = TopicSelection.firstLevel(added);
        if (isCatchAll(topic)) {
            return firstLevels.size() > (firstLevels.getOrDefault(first, 0) == 1 ? 1 : 0);
        }
        return firstLevels.getOrDefault(topic.name(), 0) > (first.equals(topic.name()) ? 1 : 0);
    }

    /** Returns the current subscriptions, in no particular order. */
    List<Subscription> all() {
        return bounds.values().stream()
                .map(SubscriberFilter::subscription)
                .filter(Objects::nonNull)
                .toList();
    }
}
