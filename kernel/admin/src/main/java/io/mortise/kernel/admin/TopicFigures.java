// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.partition.TransactionalPartition;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Figures of topics and partitions that need no read of their records. */
public final class TopicFigures {
    private TopicFigures() {}

    /** Returns the partitions of a topic that this node serves. */
    public static Stream<Partition> partitions(Topic topic) {
        return IntStream.range(0, topic.partitionCount())
                .mapToObj(topic::partition)
                .filter(Objects::nonNull);
    }

    /** Returns the number of offsets in a partition that are not transaction markers. */
    public static long messagesIn(Partition partition) {
        return messagesFrom(partition, 0);
    }

    /** Like {@link #messagesIn}, for the offsets from a given one. */
    public static long messagesFrom(Partition partition, long offset) {
        long start = Math.max(offset, partition.logStartOffset());
        long end = Math.max(start, partition.highWatermark());
        long markers =
                partition instanceof TransactionalPartition log
                        ? log.markersBetween(start, end)
                        : 0;
        return Math.max(0, end - start - markers);
    }

    /** Counts the offsets of a topic that readers of committed records cannot see yet. */
    static long hiddenIn(Topic topic) {
        return partitions(topic).mapToLong(TopicFigures::hiddenIn).sum();
    }

    public static long hiddenIn(Partition partition) {
        long highWatermark = partition.highWatermark(); // Read first: both may advance.
        return Math.max(0, highWatermark - partition.lastStableOffset());
    }

    /** Returns the number of partitions whose logs are not open, as without their engine. */
    static int unavailablePartitions(Topic topic) {
        return (int)
                IntStream.range(0, topic.partitionCount())
                        .filter(it -> topic.partition(it) == null)
                        .count();
    }
}
