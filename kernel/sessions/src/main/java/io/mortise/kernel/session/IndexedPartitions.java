// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.feed.DeliveryLoop;
import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.postings.LevelIndex;
import io.mortise.kernel.postings.LevelIndex.Span;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Topic;

import java.lang.ref.WeakReference;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tracks for one event loop in which partitions a {@link LevelIndex} reaches from a {@link
 * PositionTable} to the end of the feed and the log. A returning session is live in such a
 * partition unless the index lists it for the session's filters, so it examines only the others.
 * Confined to that event loop.
 */
final class IndexedPartitions {
    private static final int MAX_TABLES = 32;

    private final DeliveryLoop delivery;
    private final Consumer<Feed> watch;

    /** The partitions in which the index may end before the feed or the log. */
    private final Set<PartitionKey> growing = new LinkedHashSet<>();

    /** By the id of a table, the partitions in which the index may not begin at its offset. */
    private final LinkedHashMap<Long, Set<PartitionKey>> uncovered = new LinkedHashMap<>();

    private final int indexVersion;
    private final int feedsVersion;
    private final WeakReference<LevelIndex> index;

    /**
     * Creates a tracker.
     *
     * @param watch has the next advance of a feed reported to {@link #advanced}
     */
    IndexedPartitions(DeliveryLoop delivery, LevelIndex index, Consumer<Feed> watch) {
        this.delivery = delivery;
        this.watch = watch;
        this.index = new WeakReference<>(index);
        this.indexVersion = index.version();
        this.feedsVersion = delivery.feeds().version();
        delivery.feeds().all().forEach(feed -> growing.add(feed.key()));
    }

    /** Returns false if a new tracker is needed. */
    boolean isValidFor(LevelIndex current) {
        return index.refersTo(current)
                && indexVersion == current.version()
                && feedsVersion == delivery.feeds().version();
    }

    void advanced(PartitionKey partition) {
        growing.add(partition);
    }

    /** Returns a new set of the partitions that a session at the table's offsets must examine. */
    Set<PartitionKey> toExamine(
            LevelIndex current, PositionTable table, List<AddressFilter> filters) {
        Set<PartitionKey> ofTable = uncovered.computeIfAbsent(table.id(), _ -> allPartitions());
        ofTable.removeIf(partition -> isCovered(current, partition, table));
        Set<PartitionKey> partitions = new LinkedHashSet<>(ofTable);
        if (uncovered.size() > MAX_TABLES) {
            uncovered.pollFirstEntry();
        }
        growing.removeIf(partition -> reachesEnd(current, partition));
        partitions.addAll(growing);
        // Asked last, because the steps above add records to the index.
        current.matching(filters).forEach(partition -> partitions.add(PartitionKey.of(partition)));
        return current.version() == indexVersion ? partitions : allPartitions();
    }

    private Set<PartitionKey> allPartitions() {
        Set<PartitionKey> partitions = new LinkedHashSet<>();
        for (Topic topic : delivery.services().topics().all(delivery.tenant())) {
            for (int i = 0, count = topic.internal() ? 0 : topic.partitionCount(); i < count; i++) {
                partitions.add(new PartitionKey(topic.id(), i));
            }
        }
        return partitions;
    }

    /** Records that retention has deleted need a reader, which counts them. */
    private boolean isCovered(LevelIndex current, PartitionKey partition, PositionTable table) {
        Feed feed = delivery.feeds().of(partition);
        if (feed == null) {
            return false;
        }
        long start = feed.partition().logStartOffset();
        long offset = table.offsets(partition.topic()).of(partition.index());
        long from = offset == PositionTable.UNKNOWN ? start : offset;
        return from >= start
                && from <= feed.committed()
                && current.coverFromMemory(new Span(feed.partition(), from, feed.committed()));
    }

    private boolean reachesEnd(LevelIndex current, PartitionKey partition) {
        Feed feed = delivery.feeds().of(partition);
        if (feed == null) {
            return false;
        }
        watch.accept(feed); // before the end is read, so that no later advance is missed
        long end = feed.committed();
        return current.coverFromMemory(new Span(feed.partition(), end, end))
                && !feed.inTransaction()
                && end == feed.partition().logEndOffset();
    }
}
