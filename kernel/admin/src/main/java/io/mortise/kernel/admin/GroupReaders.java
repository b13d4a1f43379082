// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.kernel.topic.RetentionMode;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.ConsumerGroups.Group;
import io.mortise.spi.protocol.ConsumerGroups.Position;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The consumer groups that read a topic. Their unread records do not prevent a deletion by Kafka's
 * or RocketMQ's tools, as on those brokers.
 */
public final class GroupReaders implements TopicReaders {
    private final BrokerTopics topics;
    private final RunningProtocols protocols;
    private final BooleanSupplier protocolsStarted;
    private final StoppedGroupOwners stopped;

    /**
     * The topics for which no consumer group had a position. One search after each start or change
     * of the topic is enough, because a later group is noticed when it reads.
     */
    private final Set<TopicId> groupsSearched = ConcurrentHashMap.newKeySet();

    public GroupReaders(
            BrokerTopics topics,
            RunningProtocols protocols,
            BooleanSupplier protocolsStarted,
            StoppedGroupOwners stopped) {
        this.stopped = stopped;
        this.protocolsStarted = protocolsStarted;
        this.topics = topics;
        this.protocols = protocols;
    }

    @Override
    public String noun() {
        return "group";
    }

    @Override
    public boolean preventsDeletion() {
        return false;
    }

    /** Returns false, because reading every group would delay each deletion by a protocol. */
    @Override
    public boolean isLoggedAsLoss() {
        return false;
    }

    @Override
    public void list(AdminCall call, Topic topic, Page<Reader> page) {
        protocols.eachGroup(
                topic.tenant(),
                (protocol, name) ->
                        page.wants(groupKey(protocol, name))
                                && page.matches(name)
                                && call.allows(Operation.DESCRIBE, ResourceType.GROUP, name),
                (protocol, group) -> {
                    if (reads(group, topic)) {
                        page.offer(
                                groupKey(protocol, group.name()),
                                groupReader(protocol, group, topic));
                    }
                });
    }

    private static String groupKey(String protocol, String name) {
        return "group/" + name + "\1" + protocol;
    }

    private Reader groupReader(String protocol, Group group, Topic topic) {
        return new Reader(
                "group", group.name(), protocol, null, group.members().size(), lag(group, topic));
    }

    private static boolean reads(Group group, Topic topic) {
        return group.positions().stream().anyMatch(it -> it.topic().equals(topic.name()))
                || group.members().stream()
                        .flatMap(it -> it.assignments().stream())
                        .anyMatch(it -> it.topic().equals(topic.name()));
    }

    private @Nullable Long lag(Group group, Topic topic) {
        GroupLag lag = GroupLag.of(topics, topic.tenant(), group, topic.name()::equals);
        return lag.known() && !lag.partitions().isEmpty() ? lag.total() : null;
    }

    @Override
    public Stream<Dependent> dependents(Topic topic, int limit) {
        if (TopicLosses.ofDeletion(topic, "").bounds().isEmpty()) {
            return Stream.empty();
        } else if (!protocolsStarted.getAsBoolean()) {
            throw new RefusedException(
                    Reason.NOT_READY, "the consumer groups are not loaded yet; try again");
        }
        List<Dependent> found = new ArrayList<>();
        protocols.eachGroup(
                topic.tenant(),
                (_, _) -> found.size() < limit,
                (_, group) -> {
                    Dependent dependent = reads(group, topic) ? dependent(group, topic) : null;
                    if (dependent != null) {
                        found.add(dependent);
                    }
                });
        return Stream.concat(
                        found.stream(),
                        stopped.in(topic.tenant()).stream()
                                .map(
                                        it ->
                                                new Dependent(
                                                        "*",
                                                        "unknown while " + it + " does not run")))
                .limit(limit);
    }

    /** Counts all records of a partition in which the group has no position. */
    private static @Nullable Dependent dependent(Group group, Topic topic) {
        if (TopicFigures.unavailablePartitions(topic) > 0) {
            return new Dependent(group.name(), "it cannot count those of unavailable partitions");
        }
        Map<Integer, Position> positions = new HashMap<>();
        group.positions().stream()
                .filter(it -> it.topic().equals(topic.name()))
                .forEach(it -> positions.put(it.partition(), it));
        long unread =
                TopicFigures.partitions(topic)
                        .mapToLong(it -> unread(it, positions.get(it.index())))
                        .sum();
        return unread == 0 ? null : new Dependent(group.name(), unread + " unread");
    }

    /** Includes the records that are appended but not yet visible. */
    private static long unread(Partition partition, @Nullable Position position) {
        long stored =
                position == null
                        ? TopicFigures.messagesIn(partition)
                        : TopicFigures.messagesFrom(partition, position.offset())
                                - position.confirmedBeyond();
        return Math.max(0, stored)
                + Math.max(0, partition.logEndOffset() - partition.highWatermark());
    }

    @Override
    public void topicChanged(Topic topic) {
        groupsSearched.remove(topic.id());
    }

    /** Finds the groups that read a topic before its mode became {@code auto}. */
    @Override
    public boolean findDormant(Collection<Topic> candidates, BiConsumer<Topic, String> found) {
        List<Topic> searched =
                candidates.stream().filter(it -> !groupsSearched.contains(it.id())).toList();
        // Marked first, so that a change during the search causes another one.
        searched.forEach(it -> groupsSearched.add(it.id()));
        try {
            searched.stream()
                    .map(Topic::tenant)
                    .distinct()
                    .forEach(tenant -> findGroupsOf(tenant, found));
            return true;
        } catch (RuntimeException e) {
            searched.forEach(it -> groupsSearched.remove(it.id()));
            throw e;
        }
    }

    private void findGroupsOf(TenantId tenant, BiConsumer<Topic, String> found) {
        protocols.eachGroup(
                tenant,
                (_, _) -> true,
                (_, group) -> {
                    for (Position position : group.positions()) {
                        Topic topic = topics.find(tenant, position.topic());
                        if (topic != null
                                && RetentionMode.configured(topic) == RetentionMode.AUTO) {
                            found.accept(topic, "a consumer group");
                        }
                    }
                });
    }
}
