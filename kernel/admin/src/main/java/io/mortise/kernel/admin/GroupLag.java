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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * How far a consumer group is behind. Every view of a group's lag is computed here.
 *
 * <p>If a group commits in some partitions of a topic, its lag in another one counts from where its
 * consumers began. If a member reads that partition from an unknown start, the lag is unknown, and
 * if none reads it, all its records are pending. If the group has no offset in a topic that its
 * members read, it may keep its offsets elsewhere, so its lag there is unknown.
 *
 * @param partitions those in which the group has an offset, followed by the other partitions of the
 *     same topics that have records
 * @param known false if the lag in some partition is unknown, so that {@link #total} is only a
 *     lower bound
 */
public record GroupLag(List<PartitionLag> partitions, boolean known) {
    /** The source of a position. */
    public enum Basis {
        COMMITTED,
        /** The offset at which a consumer began to read. */
        STARTED,
        /**
         * The log's start, because a member reads from an unknown offset. The lag is given as 0.
         */
        UNKNOWN,
        /** The log's start, because no consumer is known to have read the partition. */
        UNREAD
    }

    /**
     * The lag in one partition.
     *
     * @param log null if the partition is unavailable or has been deleted
     * @param end the high watermark, or -1 without a log
     * @param lag excludes records that have been deleted or confirmed individually
     */
    public record PartitionLag(
            Position position, Basis basis, @Nullable Partition log, long end, long lag) {
        private static PartitionLag of(Position position, Basis basis, @Nullable Partition log) {
            if (log == null) {
                return new PartitionLag(position, basis, null, -1, 0);
            }
            long end = log.highWatermark();
            long from = Math.max(position.offset(), log.logStartOffset());
            long lag = Math.max(0, end - from - position.confirmedBeyond());
            return new PartitionLag(position, basis, log, end, basis == Basis.UNKNOWN ? 0 : lag);
        }

        public boolean committed() {
            return basis == Basis.COMMITTED;
        }

        public boolean isKnown() {
            return log != null && basis != Basis.UNKNOWN;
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
                partitions.add(
                        PartitionLag.of(
                                position, Basis.COMMITTED, log(topic, position.partition())));
                committed.add(partitions.getLast().assignment());
                committedTopics.add(position.topic());
            }
        }
        Map<Assignment, Position> starts = new HashMap<>();
        group.starts().forEach(it -> starts.put(new Assignment(it.topic(), it.partition()), it));
        Set<Assignment> assigned = new HashSet<>();
        group.members().forEach(it -> assigned.addAll(it.assignments()));
        boolean known = true;
        for (String name : committedTopics) {
            Topic topic = topics.find(tenant, name);
            for (int index = 0; topic != null && index < topic.partitionCount(); index++) {
                Partition log = topic.partition(index);
                var at = new Assignment(name, index);
                if (log == null) {
                    known = false;
                } else if (hasRecords(log) && !committed.contains(at)) {
                    partitions.add(uncommitted(log, starts.get(at), assigned.contains(at)));
                    known &= partitions.getLast().isKnown();
                }
            }
        }
        known &=
                assigned.stream()
                        .filter(it -> !committedTopics.contains(it.topic()))
                        .filter(it -> topicFilter.test(it.topic()))
                        .noneMatch(it -> mayHaveRecords(topics.find(tenant, it.topic()), it));
        return new GroupLag(partitions, known);
    }

    private static PartitionLag uncommitted(
            Partition log, @Nullable Position start, boolean assigned) {
        if (start != null) {
            return PartitionLag.of(start, Basis.STARTED, log);
        }
        var first = new Position(log.topic().name(), log.index(), log.logStartOffset());
        return PartitionLag.of(first, assigned ? Basis.UNKNOWN : Basis.UNREAD, log);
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
