// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.delivery.feed.DeliveryLoop;
import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.spi.broker.Topic;

import java.util.LinkedHashSet;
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
        if (table.id() != tableId || delivery.feeds().version() != feedsVersion) {
            compareAll(table);
        }
        while (!advanced.isEmpty()) {
            compare(advanced.remove(), table);
        }
        return new LinkedHashSet<>(changed);
    }

    private void compareAll(PositionTable table) {
        tableId = table.id();
        feedsVersion = delivery.feeds().version();
        changed.clear();
        advanced.clear();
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
