// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.coordinator;

import io.mortise.protocol.kafka.share.ShareQueues;
import io.mortise.protocol.kafka.share.ShareSettings;

import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The share groups (KIP-932) of one tenant. Threading and errors as for {@link Groups}. */
public final class ShareGroups {
    private final GroupCoordinatorService service;
    private final QueuePersister state;
    private final GroupAdmission admission;

    ShareGroups(GroupCoordinatorService service, QueuePersister state, GroupAdmission admission) {
        this.admission = admission;
        this.service = service;
        this.state = state;
    }

    /** Returns the queues that track the records of the share groups. */
    public ShareQueues queues() {
        return state.queues();
    }

    /** Returns the current settings of a group. */
    public ShareSettings settings(String groupId) {
        return state.configs().settings(groupId);
    }

    /**
     * Handles a member's heartbeat. The group's state in a partition is initialized before the
     * partition is assigned.
     */
    public CompletableFuture<ShareGroupHeartbeatResponseData> heartbeat(
            GroupClient client, ShareGroupHeartbeatRequestData request) {
        return admission.shareMember(
                client,
                request.groupId(),
                request.memberEpoch() == 0,
                () -> service.shareGroupHeartbeat(client, request));
    }

    /** Describes the members and assignments of groups. */
    public CompletableFuture<List<ShareGroupDescribeResponseData.DescribedGroup>> describe(
            GroupClient client, List<String> groupIds) {
        return service.shareGroupDescribe(client, groupIds);
    }

    /**
     * Returns the start offsets and lag of the requested topics, or of all topics if the list is
     * null.
     */
    public CompletableFuture<DescribeShareGroupOffsetsResponseGroup> offsets(
            GroupClient client, DescribeShareGroupOffsetsRequestGroup request) {
        return request.topics() == null
                ? service.describeShareGroupAllOffsets(client, request)
                : service.describeShareGroupOffsets(client, request);
    }

    /** Sets the start offsets of an empty group, creating the group if necessary. */
    public CompletableFuture<AlterShareGroupOffsetsResponseData> alterOffsets(
            GroupClient client, AlterShareGroupOffsetsRequestData request) {
        return admission.shareMember(
                client,
                request.groupId(),
                true,
                () -> service.alterShareGroupOffsets(client, request.groupId(), request));
    }

    /** Deletes an empty group's offsets for the given topics. */
    public CompletableFuture<DeleteShareGroupOffsetsResponseData> deleteOffsets(
            GroupClient client, DeleteShareGroupOffsetsRequestData request) {
        return service.deleteShareGroupOffsets(client, request);
    }
}
