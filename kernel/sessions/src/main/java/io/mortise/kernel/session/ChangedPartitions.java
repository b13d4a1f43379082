// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.delivery.feed.DeliveryLoop;
import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.postings.LevelIndex;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Tracks the partitions whose log or feed may have advanced past a {@link PositionTable}. Sessions
 * whose filters match in every topic examine only these partitions, so idle partitions add no cost
 * to a connect. There is one instance per event loop and tenant, used on that loop while all topics
 * have feeds.
 */
final class ChangedPartitions {
    private final DeliveryLoop delivery;
    private final Set<PartitionKey> changed = new LinkedHashSet<>();

    /** The partitions that have advanced. Filled by the threads that advance the logs. */
    private final Queue<PartitionKey> advanced = new ConcurrentLinkedQueue<>();

    private long tableId = -1;
    private int feedsVersion;
    private @Nullable IndexedPartitions indexed;

    private ChangedPartitions(DeliveryLoop delivery) {
        this.delivery = delivery;
    }

    static ChangedPartitions of(DeliveryLoop delivery) {
        return delivery.turn().attachment(delivery, () -> new ChangedPartitions(delivery));
    }

    /**
     * Returns a new set of the partitions that may differ from the table. Every other partition of
     * the table has a feed, and both the feed and the log end at the table's offset.
     */
    Set<PartitionKey> since(PositionTable table) {
        update(table);
        return new LinkedHashSet<>(changed);
    }

    /**
     * Returns a new set of the partitions that may have a message for the filters after a table.
     * Every other partition has a feed at the end of its log, and no such message before it.
     *
     * @param newest the table that {@link #since} is called with
     */
    Set<PartitionKey> matchingSince(
            PositionTable table,
            List<AddressFilter> filters,
            LevelIndex index,
            PositionTable newest) {
        update(newest);
        if (indexed == null || !indexed.isValidFor(index)) {
            indexed =
                    new IndexedPartitions(
                            delivery, index, feed -> feed.onNextAdvance(advanced::add));
        }
        return indexed.toExamine(index, table, filters);
    }

    private void update(PositionTable table) {
        if (table.id() != tableId || delivery.feeds().version() != feedsVersion) {
            compareAll(table);
        }
        while (!advanced.isEmpty()) {
            PartitionKey partition = advanced.remove();
            compare(partition, table);
            if (indexed != null) {
                indexed.advanced(partition);
            }
        }
    }

    private void compareAll(PositionTable table) {
        tableId = table.id();
        feedsVersion = delivery.feeds().version();
        changed.clear();
        advanced.clear();
        indexed = null;
        for (Topic topic : delivery.services().topics().all(delivery.tenant())) {
            for (int i = 0, count = topic.internal() ? 0 : topic.partitionCount(); i < count; i++) {
                compare(new PartitionKey(topic.id(), i), table);
            }
        }
    }

    private void compare(PartitionKey partition, PositionTable table) {
        long offset = table.offsets(partition.topic()).of(partition.index());
        Feed feed = delivery.feeds().of(partition);
        if (feed != null && !changed.contains(partition)) {
            feed.onNextAdvance(advanced::add);
        }
        if (feed == null
                || !feed.position().equals(LogPosition.at(offset))
                || feed.partition().logEndOffset() != offset) {
            changed.add(partition);
        }
    }
}
