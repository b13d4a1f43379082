// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.spi.connector.LinkRemote.RemoteGroup;
import io.mortise.spi.connector.LinkTask.GroupOffset;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Reads the committed offsets and the members of remote groups. Methods block. */
final class RemoteGroups {
    /** Short, because the task copies no records while it waits for a group coordinator. */
    private static final int TIMEOUT_MILLIS = 5_000;

    private static final Set<GroupState> IDLE = Set.of(GroupState.EMPTY, GroupState.DEAD);

    private final Admin admin;
    private final List<String> names;
    private final List<String> prefixes;

    RemoteGroups(Admin admin, List<String> selected) {
        this.admin = admin;
        this.names = selected.stream().filter(it -> !it.endsWith("*")).toList();
        this.prefixes =
                selected.stream()
                        .filter(it -> it.endsWith("*"))
                        .map(it -> it.substring(0, it.length() - 1))
                        .toList();
    }

    /**
     * Returns each selected group's offsets in the given partitions.
     *
     * @param forbidden receives the groups that the link's user may not describe
     */
    Map<String, List<GroupOffset>> offsets(Set<TopicPartition> partitions, Set<String> forbidden)
            throws ExecutionException, InterruptedException {
        var options = new ListConsumerGroupOffsetsOptions().timeoutMs(TIMEOUT_MILLIS);
        return offsets(admin, groups(), options, partitions::contains, forbidden);
    }

    /** Returns all offsets of the named groups, and adds the others to {@code forbidden}. */
    static Map<String, List<GroupOffset>> offsets(
            Admin admin, Set<String> groups, Set<String> forbidden)
            throws ExecutionException, InterruptedException {
        return offsets(admin, groups, new ListConsumerGroupOffsetsOptions(), _ -> true, forbidden);
    }

    private static Map<String, List<GroupOffset>> offsets(
            Admin admin,
            Set<String> groups,
            ListConsumerGroupOffsetsOptions options,
            Predicate<TopicPartition> partitions,
            Set<String> forbidden)
            throws ExecutionException, InterruptedException {
        Map<String, List<GroupOffset>> offsets = new HashMap<>();
        if (groups.isEmpty()) {
            return offsets;
        }
        Map<String, ListConsumerGroupOffsetsSpec> request = new HashMap<>();
        groups.forEach(it -> request.put(it, new ListConsumerGroupOffsetsSpec()));
        var answers = admin.listConsumerGroupOffsets(request, options);
        for (String group : groups) {
            try {
                offsets.put(
                        group,
                        select(answers.partitionsToOffsetAndMetadata(group).get(), partitions));
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof GroupAuthorizationException)) {
                    throw e;
                }
                forbidden.add(group);
            }
        }
        return offsets;
    }

    /**
     * Describes the named groups, and the listed ones that a filter accepts. The members are read
     * first, so the offsets of a group without members include their last commits.
     */
    static List<RemoteGroup> describe(Admin admin, Set<String> named, Predicate<String> others)
            throws ExecutionException, InterruptedException {
        Set<String> groups = new TreeSet<>(named);
        Map<String, GroupListing> active = new HashMap<>();
        for (GroupListing it : admin.listGroups().all().get()) {
            String name = it.groupId();
            if (!isShareGroup(it) && (named.contains(name) || others.test(name))) {
                groups.add(name);
                if (it.groupState().filter(IDLE::contains).isEmpty()) {
                    active.put(name, it);
                }
            }
        }
        Map<String, Set<String>> assignments = assignments(admin, active);
        Map<String, List<GroupOffset>> offsets = offsets(admin, groups, new HashSet<>());
        return groups.stream()
                .map(
                        it ->
                                new RemoteGroup(
                                        it,
                                        offsets.containsKey(it),
                                        assignments.containsKey(it),
                                        assignments.getOrDefault(it, Set.of()),
                                        offsets.getOrDefault(it, List.of())))
                .toList();
    }

    /** Returns the assigned topics of those groups that have members. */
    private static Map<String, Set<String>> assignments(
            Admin admin, Map<String, GroupListing> groups)
            throws ExecutionException, InterruptedException {
        Map<String, Set<String>> assignments = new HashMap<>();
        var answers = admin.describeConsumerGroups(groups.keySet()).describedGroups();
        for (Map.Entry<String, GroupListing> group : groups.entrySet()) {
            ConsumerGroupDescription description = described(answers.get(group.getKey()));
            if (description == null) {
                if (group.getValue().groupState().isPresent()) {
                    assignments.put(group.getKey(), Set.of());
                }
            } else if (!description.members().isEmpty()) {
                assignments.put(
                        group.getKey(),
                        description.members().stream()
                                .flatMap(it -> it.assignment().topicPartitions().stream())
                                .map(TopicPartition::topic)
                                .collect(Collectors.toSet()));
            }
        }
        return assignments;
    }

    /** Returns null for a group that is missing, forbidden, or of another protocol. */
    static @Nullable ConsumerGroupDescription described(
            @Nullable Future<ConsumerGroupDescription> answer)
            throws ExecutionException, InterruptedException {
        try {
            return Objects.requireNonNull(answer).get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof GroupIdNotFoundException
                    || e.getCause() instanceof GroupAuthorizationException
                    || e.getCause() instanceof IllegalArgumentException) {
                return null;
            }
            throw e;
        }
    }

    private Set<String> groups() throws ExecutionException, InterruptedException {
        Set<String> groups = new HashSet<>(names);
        if (!prefixes.isEmpty()) {
            var options = new ListGroupsOptions().timeoutMs(TIMEOUT_MILLIS);
            admin.listGroups(options).all().get().stream()
                    .filter(it -> !isShareGroup(it))
                    .map(GroupListing::groupId)
                    .filter(it -> prefixes.stream().anyMatch(it::startsWith))
                    .forEach(groups::add);
        }
        return groups;
    }

    static boolean isShareGroup(GroupListing group) {
        return group.type().equals(Optional.of(GroupType.SHARE));
    }

    private static List<GroupOffset> select(
            Map<TopicPartition, OffsetAndMetadata> committed,
            Predicate<TopicPartition> partitions) {
        List<GroupOffset> selected = new ArrayList<>();
        committed.forEach(
                (where, offset) -> {
                    if (offset != null && partitions.test(where)) {
                        selected.add(
                                new GroupOffset(
                                        where.topic(),
                                        where.partition(),
                                        offset.offset(),
                                        offset.metadata()));
                    }
                });
        return selected;
    }
}
