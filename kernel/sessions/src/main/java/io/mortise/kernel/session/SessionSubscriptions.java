// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.Bound;
import io.mortise.kernel.delivery.ClientSubscriber;
import io.mortise.kernel.delivery.DeliveryLoop;
import io.mortise.kernel.delivery.Feeds;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/** What one connected session is subscribed to. Used on its loop. */
final class SessionSubscriptions {
    private final ClientSubscriber session;
    private final DeliveryLoop delivery;
    private final Map<String, Bound> bounds = new HashMap<>();

    /** How many filters begin with each literal level, except for those that begin with $. */
    private final Map<String, Integer> firstLevels = HashMap.newHashMap(1);

    /** How many filters begin with a wildcard. */
    private int wildcards;

    private int noLocals;

    SessionSubscriptions(ClientSubscriber session, DeliveryLoop delivery) {
        this.session = session;
        this.delivery = delivery;
    }

    /** Whether a subscription does not want what the session itself publishes. */
    boolean anyNoLocal() {
        return noLocals > 0;
    }

    /**
     * Adds or replaces a subscription.
     *
     * @return whether there was no such subscription
     */
    boolean add(Subscription subscription) {
        Bound old =
                bounds.put(subscription.filter().text(), delivery.subscribe(session, subscription));
        noLocals += subscription.noLocal() ? 1 : 0;
        count(subscription.filter(), 1);
        if (old != null) {
            release(old);
        }
        return old == null;
    }

    /** Removes a subscription; whether it was there. */
    boolean remove(AddressFilter filter) {
        Bound bound = bounds.remove(filter.text());
        if (bound != null) {
            release(bound);
        }
        return bound != null;
    }

    private void release(@Nullable Bound bound) {
        if (bound != null) {
            noLocals -= bound.noLocal() ? 1 : 0;
            count(bound.filter(), -1);
            delivery.unsubscribe(bound);
        }
    }

    private void count(AddressFilter filter, int change) {
        String first = Feeds.firstLevel(filter);
        if (Feeds.wildcard(first)) {
            wildcards += change;
        } else if (!first.startsWith("$")) {
            firstLevels.merge(first, change, (a, b) -> a + b == 0 ? null : a + b);
        }
    }

    boolean contains(AddressFilter filter) {
        return bounds.containsKey(filter.text());
    }

    int size() {
        return bounds.size();
    }

    /** Removes all. */
    void clear() {
        bounds.values().forEach(this::release);
        bounds.clear();
    }

    /** Whether records of the topic may match one. */
    boolean mayHold(Topic topic) {
        boolean named =
                isCatchAll(topic) ? !firstLevels.isEmpty() : firstLevels.containsKey(topic.name());
        return !topic.internal() && (wildcards > 0 || named);
    }

    private static boolean isCatchAll(Topic topic) {
        return topic.name().equals(TopicNames.CATCH_ALL);
    }

    /** Returns the topics whose records may match a subscription. */
    List<Topic> topics() {
        return select(wildcards > 0, firstLevels.keySet(), this::mayHold);
    }

    /** Returns the topics that may match a filter which was just added, and no other filter. */
    List<Topic> topicsAddedBy(AddressFilter filter) {
        String first = Feeds.firstLevel(filter);
        if (Feeds.wildcard(first)) {
            return wildcards > 1
                    ? List.of()
                    : select(
                            true,
                            Set.of(),
                            topic ->
                                    isCatchAll(topic)
                                            ? firstLevels.isEmpty()
                                            : !firstLevels.containsKey(topic.name()));
        }
        return wildcards > 0 || firstLevels.getOrDefault(first, 0) != 1
                ? List.of()
                : select(
                        false,
                        Set.of(first),
                        topic -> !isCatchAll(topic) || firstLevels.size() == 1);
    }

    /** Selects among all topics, or among the named ones and the catch-all. */
    private List<Topic> select(boolean all, Set<String> names, Predicate<Topic> wanted) {
        Topics topics = delivery.services().topics();
        List<Topic> selected = new ArrayList<>();
        if (all) {
            selected.addAll(topics.all(delivery.tenant()));
        } else {
            for (String name : names) {
                selected.add(topics.find(delivery.tenant(), name));
            }
            if (!names.contains(TopicNames.CATCH_ALL)) {
                selected.add(topics.find(delivery.tenant(), TopicNames.CATCH_ALL));
            }
        }
        selected.removeIf(topic -> topic == null || topic.internal() || !wanted.test(topic));
        return selected;
    }

    static int partitionCount(List<Topic> topics) {
        int count = 0;
        for (Topic topic : topics) {
            count += topic.partitionCount();
        }
        return count;
    }

    /** The subscriptions now, in no order. */
    List<Subscription> all() {
        return bounds.values().stream().map(Bound::subscription).filter(Objects::nonNull).toList();
    }
}
