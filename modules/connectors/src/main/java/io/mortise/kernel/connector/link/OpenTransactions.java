// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.spi.connector.LinkTask.Range;
import io.mortise.spi.connector.LinkTask.RemoteTopic;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Finds the partitions of a link's source that one transaction has held up for long. Confined to
 * the task's thread.
 */
final class OpenTransactions {
    /** The default timeout of Kafka's transactions, within which an open one is normal. */
    private static final long NORMAL_NANOS = TimeUnit.SECONDS.toNanos(60);

    private record Transaction(String partition, long firstOffset) {}

    /** The time at which each open transaction was first seen. */
    private Map<Transaction, Long> sinceNanos = Map.of();

    /** Follows a new description of the source, and returns the warnings. */
    List<String> refresh(List<RemoteTopic> topics, long nowNanos) {
        Map<Transaction, Long> open = new HashMap<>();
        List<String> warnings = new ArrayList<>();
        for (RemoteTopic topic : topics) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                Range range = topic.partitions().get(i);
                if (range.end() < range.highWatermark()) {
                    var it = new Transaction(LinkCheckpoint.key(topic.name(), i), range.end());
                    long seenNanos = sinceNanos.getOrDefault(it, nowNanos);
                    open.put(it, seenNanos);
                    if (nowNanos - seenNanos > NORMAL_NANOS) {
                        warnings.add(describe(it.partition(), range));
                    }
                }
            }
        }
        sinceNanos = open;
        return warnings;
    }

    static String describe(String partition, Range range) {
        return "partition %s has an open transaction in the source, from offset %d, which holds up %d offsets"
                .formatted(partition, range.end(), range.highWatermark() - range.end());
    }
}
