// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.kernel.topic.RetentionMode;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.ConsumerGroups.Group;
import io.mortise.spi.protocol.ConsumerGroups.Position;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The consumer groups that read a topic. They do not depend on it, as in Kafka and RocketMQ. */
public final class GroupReaders implements TopicReaders {
    private final BrokerTopics topics;
    private final RunningProtocols protocols;

    /**
     * The topics for which no consumer group had a position. One search after each start or change
     * of the topic is enough, because a later group is noticed when it reads.
     */
    private final Set<TopicId> groupsSearched = ConcurrentHashMap.newKeySet();

    public GroupReaders(BrokerTopics topics, RunningProtocols protocols) {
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
        List<Position> positions =
                group.positions().stream().filter(it -> it.topic().equals(topic.name())).toList();
        if (positions.isEmpty()) {
            return null;
        }
        return positions.stream()
                .mapToLong(it -> TopicFigures.lag(it, TopicFigures.end(topics, topic.tenant(), it)))
                .sum();
    }

    @Override
    public Stream<Dependent> dependents(Topic topic, int limit) {
        return Stream.empty();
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
