// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.protocol.ConsumerGroupImports.ExportedGroup;
import io.mortise.spi.protocol.ConsumerGroupImports.ExportedOffset;

import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads the committed offsets of all groups in some topics, for the return of a link. */
final class GroupExport {
    private static final Set<String> STATES_WITHOUT_MEMBERS = Set.of("Empty", "Dead");

    private GroupExport() {}

    static CompletionStage<List<ExportedGroup>> of(
            Groups groups, Set<String> topics, boolean stable) {
        return groups.listGroups(
                        GroupListing.client(ApiKeys.LIST_GROUPS), new ListGroupsRequestData())
                .thenCompose(
                        listed -> {
                            check(listed.errorCode());
                            List<CompletableFuture<ExportedGroup>> each =
                                    listed.groups().stream()
                                            .filter(it -> !it.groupType().equalsIgnoreCase("share"))
                                            .map(it -> export(groups, it, topics, stable))
                                            .toList();
                            return CompletableFuture.allOf(
                                            each.toArray(CompletableFuture<?>[]::new))
                                    .thenApply(
                                            _ ->
                                                    each.stream()
                                                            .map(CompletableFuture::join)
                                                            .filter(it -> !it.offsets().isEmpty())
                                                            .toList());
                        });
    }

    private static CompletableFuture<ExportedGroup> export(
            Groups groups, ListedGroup group, Set<String> topics, boolean stable) {
        var request = new OffsetFetchRequestGroup().setGroupId(group.groupId()).setTopics(null);
        boolean hasMembers = !STATES_WITHOUT_MEMBERS.contains(group.groupState());
        return groups.fetchOffsets(GroupListing.client(ApiKeys.OFFSET_FETCH), request, stable)
                .thenApply(
                        it -> new ExportedGroup(group.groupId(), hasMembers, offsets(it, topics)));
    }

    private static List<ExportedOffset> offsets(
            OffsetFetchResponseGroup group, Set<String> topics) {
        check(group.errorCode());
        List<ExportedOffset> offsets = new ArrayList<>();
        for (var topic : group.topics()) {
            if (topics.contains(topic.name())) {
                for (var partition : topic.partitions()) {
                    check(partition.errorCode());
                    if (partition.committedOffset() >= 0) {
                        offsets.add(
                                new ExportedOffset(
                                        topic.name(),
                                        partition.partitionIndex(),
                                        partition.committedOffset(),
                                        Objects.requireNonNullElse(partition.metadata(), "")));
                    }
                }
            }
        }
        return offsets;
    }

    private static void check(short code) {
        if (code != Errors.NONE.code()) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "the offsets of the groups here are not available yet: "
                            + Errors.forCode(code).message());
        }
    }
}
