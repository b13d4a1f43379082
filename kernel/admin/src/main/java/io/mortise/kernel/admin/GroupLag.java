// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.admin;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ConsumerGroups.Assignment;
import io.mortise.spi.protocol.ConsumerGroups.Group;
import io.mortise.spi.protocol.ConsumerGroups.Position;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * How far a consumer group is behind. Every view of a group's lag is computed here.
 *
 * <p>A group that commits in some partitions of a topic has all records of the others pending. If
 * it has no offset in a topic that its members read, it may keep its offsets elsewhere, so its lag
 * there is unknown.
 *
 * @param partitions those in which the group has an offset, followed by the other partitions of the
 *     same topics that have records
 * @param known false if the lag in some partition is unknown, so that {@link #total} is only a
 *     lower bound
 */
public record GroupLag(List<PartitionLag> partitions, boolean known) {
    /**
     * The lag in one partition.
     *
     * @param committed false if the group has no offset in it. The position is then the log's start
     * @param log null if the partition is unavailable or has been deleted
     * @param end the high watermark, or -1 without a log
     * @param lag excludes records that have been deleted or confirmed individually
     */
    public record PartitionLag(
            Position position, boolean committed, @Nullable Partition log, long end, long lag) {
        private static PartitionLag of(
                Position position, boolean committed, @Nullable Partition log) {
            if (log == null) {
                return new PartitionLag(position, committed, null, -1, 0);
            }
            long end = log.highWatermark();
            long from = Math.max(position.offset(), log.logStartOffset());
            long lag = Math.max(0, end - from - position.confirmedBeyond());
            return new PartitionLag(position, committed, log, end, lag);
        }

        public Assignment assignment() {
            return new Assignment(position.topic(), position.partition());
        }
    }

    public GroupLag {
        partitions = List.copyOf(partitions);
    }

    /** Measures a group in the topics whose names the filter accepts. */
    public static GroupLag of(
            Topics topics, TenantId tenant, Group group, Predicate<String> topicFilter) {
        List<PartitionLag> partitions = new ArrayList<>();
        Set<Assignment> committed = new HashSet<>();
        Set<String> committedTopics = new TreeSet<>();
        for (Position position : group.positions()) {
            if (topicFilter.test(position.topic())) {
                Topic topic = topics.find(tenant, position.topic());
                partitions.add(PartitionLag.of(position, true, log(topic, position.partition())));
                committed.add(partitions.getLast().assignment());
                committedTopics.add(position.topic());
            }
        }
        boolean known = true;
        for (String name : committedTopics) {
            Topic topic = topics.find(tenant, name);
            for (int index = 0; topic != null && index < topic.partitionCount(); index++) {
                Partition log = topic.partition(index);
                if (log == null) {
                    known = false;
                } else if (hasRecords(log) && !committed.contains(new Assignment(name, index))) {
                    var start = new Position(name, index, log.logStartOffset());
                    partitions.add(PartitionLag.of(start, false, log));
                }
            }
        }
        known &=
                group.members().stream()
                        .flatMap(it -> it.assignments().stream())
                        .filter(it -> !committedTopics.contains(it.topic()))
                        .filter(it -> topicFilter.test(it.topic()))
                        .noneMatch(it -> mayHaveRecords(topics.find(tenant, it.topic()), it));
        return new GroupLag(partitions, known);
    }

    /** Returns the sum of the lags that are known. */
    public long total() {
        return partitions.stream().mapToLong(PartitionLag::lag).sum();
    }

    private static @Nullable Partition log(@Nullable Topic topic, int index) {
        return topic == null || index >= topic.partitionCount() ? null : topic.partition(index);
    }

    private static boolean mayHaveRecords(@Nullable Topic topic, Assignment assignment) {
        Partition log = log(topic, assignment.partition());
        return log == null ? topic != null : hasRecords(log);
    }

    private static boolean hasRecords(Partition log) {
        return log.logStartOffset() < log.highWatermark();
    }
}
