// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.coordinator;

import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The streams groups (KIP-1071) of one tenant. Threading and errors as for {@link Groups}. */
public final class StreamsGroups {
    private final GroupCoordinatorService service;
    private final GroupAdmission admission;

    StreamsGroups(GroupCoordinatorService service, GroupAdmission admission) {
        this.admission = admission;
        this.service = service;
    }

    /**
     * The result of a heartbeat.
     *
     * @param missingTopics the internal topics of the topology that the broker must create
     */
    public record Heartbeat(
            StreamsGroupHeartbeatResponseData response, Collection<CreatableTopic> missingTopics) {}

    /** Handles a member's heartbeat, which maintains its membership and task assignment. */
    public CompletableFuture<Heartbeat> heartbeat(
            GroupClient client, StreamsGroupHeartbeatRequestData request) {
        return admission
                .member(
                        client,
                        request.groupId(),
                        request.memberEpoch() == 0,
                        () -> service.streamsGroupHeartbeat(client, request))
                .thenApply(it -> new Heartbeat(it.data(), it.creatableTopics().values()));
    }

    /** Describes the members, topology and tasks of groups. */
    public CompletableFuture<List<StreamsGroupDescribeResponseData.DescribedGroup>> describe(
            GroupClient client, List<String> groupIds) {
        return service.streamsGroupDescribe(
                client, groupIds, /* includeTopologyDescription= */ false);
    }
}
