// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.feed;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.routing.AddressMapping;
import io.mortise.kernel.routing.LaterTopicChanges;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.kernel.routing.TopicSelection;
import io.mortise.spi.Registration;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Manages the feeds of one event loop: one for each partition of every topic that a filter's first
 * level can match, and of the catch-all topic. A topic that is created later is read from its
 * beginning. Confined to that event loop.
 */
public final class Feeds implements LaterTopicChanges {
    private static final long RETRY_NANOS = 50_000_000L;

    private final DeliveryLoop owner;
    private final Topics topics;
    private final Map<String, Integer> literal = new HashMap<>();
    private final Map<TopicId, TopicFeeds> byTopic = new HashMap<>();

    /** The topics that have a partition without a feed. */
    private final Set<TopicFeeds> incomplete = new LinkedHashSet<>();

    private @Nullable Registration changes;
    private int wildcards;
    private int filters;
    private int partitionCount;
    private int version;

    /** The feeds of one topic. An element is null while its partition has no leader. */
    private static final class TopicFeeds {
        final Topic topic;
        final boolean fromStart;
        @Nullable Feed[] feeds = {};

        /** True for each partition that had no leader at the last attempt to open its feed. */
        boolean[] absent = {};

        TopicFeeds(Topic topic, boolean fromStart) {
            this.topic = topic;
            this.fromStart = fromStart;
        }
    }

    Feeds(DeliveryLoop owner, Topics topics) {
        this.owner = owner;
        this.topics = topics;
    }

    void add(AddressFilter filter) {
        String first = TopicSelection.firstLevel(filter);
        if (AddressMapping.isReserved(first)) {
            return;
        }
        filters++;
        if (TopicSelection.isWildcard(first)) {
            countWildcards(1);
        } else {
            literal.merge(first, 1, Integer::sum);
        }
        boolean isFirst = changes == null;
        if (isFirst) {
            changes = topics.onChange(owner.turn().loop(), this);
        }
        // after the first wildcard filter, all topics are already open
        if (!TopicSelection.isWildcard(first) || wildcards == 1) {
            open(first);
        }
        if (isFirst) {
            owner.services().order().register(owner.tenant(), owner.runner());
        }
    }

    private void countWildcards(int change) {
        wildcards += change;
        if (owner.servesSessions()) {
            owner.services().filters().countWildcardSubscriptions(owner.tenant(), change);
        }
    }

    /** Returns true if a filter selects a topic other than by a wildcard. */
    boolean hasFilterNaming(Topic topic) {
        return literal.containsKey(topic.name()) || topic.name().equals(TopicNames.CATCH_ALL);
    }

    private void open(String first) {
        if (TopicSelection.isWildcard(first)) {
            for (Topic topic : topics.all(owner.tenant())) {
                ensure(topic, false);
            }
            return;
        }
        ensureNamed(first);
        ensureNamed(TopicNames.CATCH_ALL);
    }

    private void ensureNamed(String name) {
        Topic topic = topics.find(owner.tenant(), name);
        if (topic != null) {
            ensure(topic, false);
        }
    }

    void remove(AddressFilter filter) {
        String first = TopicSelection.firstLevel(filter);
        if (AddressMapping.isReserved(first)) {
            return;
        }
        filters--;
        if (TopicSelection.isWildcard(first)) {
            countWildcards(-1);
            if (wildcards == 0) {
                closeUnwanted();
            }
        } else {
            literal.computeIfPresent(first, (name, count) -> count == 1 ? null : count - 1);
            if (wildcards == 0 && !literal.containsKey(first)) {
                closeUnwanted(first);
            }
        }
        if (filters == 0) {
            closeUnwanted();
            closeChanges();
        }
    }

    private void closeUnwanted(String name) {
        Topic topic = topics.find(owner.tenant(), name);
        TopicFeeds of = topic == null ? null : byTopic.get(topic.id());
        if (of != null && !wanted(of.topic)) {
            close(of);
            byTopic.remove(of.topic.id());
        }
    }

    private void closeUnwanted() {
        Iterator<TopicFeeds> each = byTopic.values().iterator();
        while (each.hasNext()) {
            TopicFeeds of = each.next();
            if (!wanted(of.topic)) {
                close(of);
                each.remove();
            }
        }
    }

    private void closeChanges() {
        if (changes != null) {
            changes.close();
            owner.services().order().unregister(owner.tenant(), owner.runner());
            changes = null;
        }
    }

    private void close(TopicFeeds of) {
        incomplete.remove(of);
        partitionCount -= of.feeds.length;
        version++;
        for (Feed feed : of.feeds) {
            if (feed != null) {
                feed.close();
            }
        }
    }

    private boolean wanted(Topic topic) {
        if (topic.internal() || !topic.tenant().equals(owner.tenant())) {
            return false;
        }
        return topic.name().equals(TopicNames.CATCH_ALL)
                ? filters > 0
                : wildcards > 0 || literal.containsKey(topic.name());
    }

    private void ensure(Topic topic, boolean fromStart) {
        if (!wanted(topic)) {
            return;
        }
        TopicFeeds of = byTopic.get(topic.id());
        if (of == null) {
            of = new TopicFeeds(topic, fromStart);
            byTopic.put(topic.id(), of);
        }
        fill(of, fromStart);
    }

    private void fill(TopicFeeds of, boolean late) {
        int before = of.feeds.length;
        int count = Math.max(before, of.topic.partitionCount());
        if (count > before) {
            partitionCount += count - before;
            version++;
            of.feeds = Arrays.copyOf(of.feeds, count);
            of.absent = Arrays.copyOf(of.absent, count);
        }
        boolean whole = true;
        for (int i = 0; i < count; i++) {
            if (of.feeds[i] == null) {
                whole &= fill(of, i, of.fromStart || before > 0 && i >= before, late);
            }
        }
        if (whole) {
            incomplete.remove(of);
        } else {
            incomplete.add(of);
            retryLater(of);
        }
    }

    private boolean fill(TopicFeeds of, int index, boolean fromStart, boolean late) {
        Feed feed = open(of, index, fromStart);
        boolean waitedFor = late || of.absent[index];
        of.feeds[index] = feed;
        of.absent[index] = feed == null;
        version += feed == null ? 0 : 1;
        if (feed != null && waitedFor) {
            owner.opened(feed);
        }
        return feed != null;
    }

    private void retryLater(TopicFeeds of) {
        owner.services()
                .scheduler()
                .schedule(() -> owner.turn().execute(() -> retry(of)), RETRY_NANOS);
    }

    private void retry(TopicFeeds of) {
        if (of.equals(byTopic.get(of.topic.id()))) {
            fill(of, true);
        }
    }

    private @Nullable Feed open(TopicFeeds of, int index, boolean fromStart) {
        Topic topic = of.topic;
        Partition partition = topic.partition(index);
        if (partition == null) {
            return null;
        }
        return new Feed(owner, topic, partition, from(partition, fromStart, of.absent[index]));
    }

    private static long from(Partition partition, boolean fromStart, boolean wasAbsent) {
        if (fromStart) {
            return partition.logStartOffset();
        }
        return wasAbsent ? leadershipStart(partition) : subscriptionStart(partition);
    }

    /**
     * Returns the start offset of a subscription that is created now. The subscription also
     * receives the transactions that are open at this offset, because they count as published when
     * they commit.
     */
    public static long subscriptionStart(Partition partition) {
        return partition.logEndOffset();
    }

    /**
     * Returns the end offset that a partition had while it had no leader. Nothing can be published
     * to a partition without a leader.
     */
    public static long leadershipStart(Partition partition) {
        long end = partition.endOffsetOf(partition.leaderEpoch() - 1).endOffset();
        return end < 0 ? partition.logStartOffset() : end;
    }

    @Override
    public void changed(Topic topic) {
        ensure(topic, true);
    }

    @Override
    public void deleted(Topic topic) {
        TopicFeeds of = byTopic.remove(topic.id());
        if (of != null) {
            close(of);
        }
    }

    /** A visitor of partitions that have no leader. */
    @FunctionalInterface
    public interface Absent {
        void partition(Topic topic, PartitionKey key);
    }

    /** Visits the leaderless partitions of the topics that {@code filter} may match. */
    public void absent(AddressFilter filter, Absent visitor) {
        absent(topic -> TopicSelection.mayHold(topic, filter), visitor);
    }

    /** Visits the leaderless partitions of the selected topics. */
    public void absent(Predicate<Topic> selected, Absent visitor) {
        for (TopicFeeds of : incomplete) {
            if (selected.test(of.topic)) {
                for (int i = 0; i < of.feeds.length; i++) {
                    if (of.feeds[i] == null) {
                        visitor.partition(of.topic, new PartitionKey(of.topic.id(), i));
                    }
                }
            }
        }
    }

    /** Returns the feed of a partition, or null if there is none yet. */
    public @Nullable Feed of(PartitionKey partition) {
        return isKnown(partition) ? byTopic.get(partition.topic()).feeds[partition.index()] : null;
    }

    /**
     * Returns true if this loop knows the partition. A known partition without a feed has no
     * leader.
     */
    public boolean isKnown(PartitionKey partition) {
        TopicFeeds of = byTopic.get(partition.topic());
        return of != null && partition.index() < of.feeds.length;
    }

    /** Returns how many partitions are {@linkplain #isKnown known}. */
    public int partitionCount() {
        return partitionCount;
    }

    /** Returns a number that changes when a partition becomes known, or a feed opens or closes. */
    public int version() {
        return version;
    }

    /** Returns the open feeds. */
    public List<Feed> all() {
        List<Feed> found = new ArrayList<>();
        byTopic.values().forEach(of -> addAll(of, found));
        return found;
    }

    /** Adds the open feeds of the topics that {@code filter} may match to {@code found}. */
    public void addMatching(AddressFilter filter, Collection<Feed> found) {
        String first = TopicSelection.firstLevel(filter);
        if (TopicSelection.isWildcard(first)) {
            byTopic.values().forEach(of -> addAll(of, found));
        } else if (!AddressMapping.isReserved(first)) {
            addNamed(first, found);
            addNamed(TopicNames.CATCH_ALL, found);
        }
    }

    private void addNamed(String name, Collection<Feed> found) {
        Topic topic = topics.find(owner.tenant(), name);
        TopicFeeds of = topic == null ? null : byTopic.get(topic.id());
        if (of != null) {
            addAll(of, found);
        }
    }

    private static void addAll(TopicFeeds of, Collection<Feed> found) {
        for (Feed feed : of.feeds) {
            if (feed != null) {
                found.add(feed);
            }
        }
    }
}
