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
 * Keeps groups from growing while the heap is full, without stopping their consumers. A group that
 * has committed offsets still takes members, and commits for the topics that it has offsets of. Any
 * thread.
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
        return committedTopics(client, groupId)
                .thenCompose(topics -> topics.isEmpty() ? newGroup(groupId, call) : call.get());
    }

    /** As {@link #member}, for a share group, which has no committed offsets. */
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
                                groups.getFirst().errorCode() == Errors.GROUP_ID_NOT_FOUND.code()
                                        ? newGroup(groupId, call)
                                        : call.get());
    }

    /** Runs a commit of offsets, or fails with INVALID_COMMIT_OFFSET_SIZE. */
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
