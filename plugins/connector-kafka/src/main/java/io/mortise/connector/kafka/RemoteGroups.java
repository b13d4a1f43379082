// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.spi.connector.LinkTask.GroupOffset;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;

/** Reads the committed offsets of the remote groups that a link selects. */
final class RemoteGroups {
    /** Short, because the task copies no records while it waits for a group coordinator. */
    private static final int TIMEOUT_MILLIS = 5_000;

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

    /** Returns each group's offsets in the given partitions. Blocks. */
    Map<String, List<GroupOffset>> offsets(Set<TopicPartition> partitions)
            throws ExecutionException, InterruptedException {
        return offsets(admin, groups(), partitions::contains);
    }

    /** Returns the offsets of the named groups in the partitions that a filter accepts. Blocks. */
    static Map<String, List<GroupOffset>> offsets(
            Admin admin, Set<String> groups, Predicate<TopicPartition> partitions)
            throws ExecutionException, InterruptedException {
        Map<String, ListConsumerGroupOffsetsSpec> request = new HashMap<>();
        groups.forEach(it -> request.put(it, new ListConsumerGroupOffsetsSpec()));
        Map<String, List<GroupOffset>> offsets = new HashMap<>();
        if (!request.isEmpty()) {
            var options = new ListConsumerGroupOffsetsOptions().timeoutMs(TIMEOUT_MILLIS);
            admin.listConsumerGroupOffsets(request, options)
                    .all()
                    .get()
                    .forEach((group, all) -> offsets.put(group, select(all, partitions)));
        }
        return offsets;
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
