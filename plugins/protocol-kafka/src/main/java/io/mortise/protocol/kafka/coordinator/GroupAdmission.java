// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.Refusal;
import io.mortise.spi.runtime.MemoryBudget;

import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Refuses new group state while the heap is full, without stopping existing consumers. An existing
 * group still accepts members, and commits for topics for which it already has offsets.
 * Thread-safe.
 */
final class GroupAdmission {
    private final GroupCoordinatorService service;
    private final MemoryBudget memory;

    GroupAdmission(GroupCoordinatorService service, MemoryBudget memory) {
        this.service = service;
        this.memory = memory;
    }

    /**
     * Runs a join or heartbeat, or fails with GROUP_MAX_SIZE_REACHED.
     *
     * @param joins whether the request comes from a new member
     */
    <T> CompletableFuture<T> member(
            GroupClient client,
            String groupId,
            boolean joins,
            Supplier<CompletableFuture<T>> call) {
        if (!joins || !memory.isFull()) {
            return call.get();
        }
        return exists(client, groupId)
                .thenCompose(known -> known ? call.get() : newGroup(groupId, call));
    }

    /** Like {@link #member}, but for a share group. */
    <T> CompletableFuture<T> shareMember(
            GroupClient client,
            String groupId,
            boolean joins,
            Supplier<CompletableFuture<T>> call) {
        if (!joins || !memory.isFull()) {
            return call.get();
        }
        return service.shareGroupDescribe(client, List.of(groupId))
                .thenCompose(
                        groups ->
                                isFound(groups.getFirst().errorCode())
                                        ? call.get()
                                        : newGroup(groupId, call));
    }

    /** Runs an offset commit, or fails with INVALID_COMMIT_OFFSET_SIZE. */
    <T> CompletableFuture<T> offsets(
            GroupClient client,
            String groupId,
            Stream<String> topics,
            Supplier<CompletableFuture<T>> call) {
        if (!memory.isFull()) {
            return call.get();
        }
        return committedTopics(client, groupId)
                .thenCompose(
                        known ->
                                topics.allMatch(known::contains)
                                        ? call.get()
                                        : admit(
                                                "new offsets of group '" + groupId + "'",
                                                Errors.INVALID_COMMIT_OFFSET_SIZE,
                                                call));
    }

    private <T> CompletableFuture<T> newGroup(String groupId, Supplier<CompletableFuture<T>> call) {
        return admit("group '" + groupId + "'", Errors.GROUP_MAX_SIZE_REACHED, call);
    }

    private <T> CompletableFuture<T> admit(
            String what, Errors error, Supplier<CompletableFuture<T>> call) {
        Refusal refusal = memory.admit(what);
        return refusal == null
                ? call.get()
                : CompletableFuture.failedFuture(error.exception(refusal.message()));
    }

    /**
     * Checks whether a classic, consumer or streams group exists. Each type needs its own describe
     * call.
     */
    private CompletableFuture<Boolean> exists(GroupClient client, String groupId) {
        List<String> id = List.of(groupId);
        return service.describeGroups(client, id)
                .thenApply(List::getFirst)
                .thenApply(it -> isFound(it.errorCode()) && !it.groupState().equals("Dead"))
                .thenCombine(
                        service.consumerGroupDescribe(client, id),
                        (found, groups) -> found || isFound(groups.getFirst().errorCode()))
                .thenCombine(
                        service.streamsGroupDescribe(
                                client, id, /* includeTopologyDescription= */ false),
                        (found, groups) -> found || isFound(groups.getFirst().errorCode()));
    }

    /**
     * Returns true unless the error is GROUP_ID_NOT_FOUND. The actual request reports any other
     * error.
     */
    private static boolean isFound(short errorCode) {
        return errorCode != Errors.GROUP_ID_NOT_FOUND.code();
    }

    private CompletableFuture<Set<String>> committedTopics(GroupClient client, String groupId) {
        var all = new OffsetFetchRequestGroup().setGroupId(groupId).setTopics(null);
        return service.fetchOffsets(client, all, false)
                .thenApply(
                        group -> {
                            Errors.forCode(group.errorCode()).maybeThrow();
                            return group.topics().stream()
                                    .map(OffsetFetchResponseTopics::name)
                                    .collect(Collectors.toSet());
                        });
    }
}
