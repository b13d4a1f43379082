// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.Groups;
import io.mortise.protocol.kafka.coordinator.StreamsGroups;
import io.mortise.protocol.kafka.mapping.TopicNames;
import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.spi.protocol.Audit;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Handles StreamsGroupHeartbeat, which maintains membership in streams groups. Missing internal
 * topics of the topology are created on the member's behalf before the response is sent.
 */
final class StreamsGroupHeartbeatHandler extends GroupHandler<StreamsGroupHeartbeatRequestData> {
    private static final byte MISSING_INTERNAL_TOPICS =
            StreamsGroupHeartbeatResponse.Status.MISSING_INTERNAL_TOPICS.code();
    private static final int MAX_FAILURES_TOLD = 3;

    private final CreateTopicsHandler creation;
    private final Audit audit;

    StreamsGroupHeartbeatHandler(Services services, GroupCoordinators coordinators, Audit audit) {
        super(coordinators);
        this.creation = new CreateTopicsHandler(services);
        this.audit = audit;
    }

    @Override
    void handle(Request<StreamsGroupHeartbeatRequestData> request, Groups groups) {
        StreamsGroupHeartbeatRequestData asked = request.message();
        KafkaConnection connection = request.connection();
        List<String> topics = topics(asked.topology());
        List<String> illegal =
                topics.stream()
                        .filter(it -> !TopicNames.legal(it) || Topic.isInternal(it))
                        .toList();
        if (!Access.group(connection.identity(), Operation.READ, asked.groupId())) {
            request.respond(failed(request, Errors.GROUP_AUTHORIZATION_FAILED));
        } else if (!illegal.isEmpty()) {
            request.respond(
                    failed(request, Errors.STREAMS_INVALID_TOPOLOGY)
                            .setErrorMessage("a topology cannot use the topics " + illegal));
        } else if (!topics.stream()
                .allMatch(it -> Access.describeTopic(connection.identity(), it))) {
            request.respond(failed(request, Errors.TOPIC_AUTHORIZATION_FAILED));
        } else {
            connection.notes().group(asked.memberEpoch() < 0 ? "" : asked.groupId());
            respond(
                    request,
                    groups.streams()
                            .heartbeat(client(request), asked)
                            .thenComposeAsync(
                                    it -> createTopics(connection, it), connection.loop()));
        }
    }

    private static List<String> topics(@Nullable Topology topology) {
        if (topology == null) {
            return List.of();
        }
        return topology.subtopologies().stream()
                .flatMap(
                        it ->
                                Stream.of(
                                        it.sourceTopics().stream(),
                                        it.repartitionSinkTopics().stream(),
                                        it.repartitionSourceTopics().stream().map(TopicInfo::name),
                                        it.stateChangelogTopics().stream().map(TopicInfo::name)))
                .flatMap(it -> it)
                .distinct()
                .toList();
    }

    private CompletionStage<StreamsGroupHeartbeatResponseData> createTopics(
            KafkaConnection connection, StreamsGroups.Heartbeat heartbeat) {
        if (heartbeat.missingTopics().isEmpty()) {
            return CompletableFuture.completedFuture(heartbeat.response());
        }
        CreateTopicsRequestData asked = new CreateTopicsRequestData();
        heartbeat.missingTopics().forEach(it -> asked.topics().add(it.duplicate()));
        return creation.create(connection, asked)
                .thenCompose(
                        answer ->
                                AuditedHandler.record(audit, connection.identity(), asked, answer)
                                        .thenApply(
                                                _ -> withFailures(heartbeat.response(), answer)));
    }

    /**
     * Adds topic creation failures to the status. The member logs it, and its next heartbeat
     * retries the creation.
     */
    private static StreamsGroupHeartbeatResponseData withFailures(
            StreamsGroupHeartbeatResponseData response, CreateTopicsResponseData created) {
        String failures =
                created.topics().stream()
                        .filter(
                                it ->
                                        it.errorCode() != Errors.NONE.code()
                                                && it.errorCode()
                                                        != Errors.TOPIC_ALREADY_EXISTS.code())
                        .limit(MAX_FAILURES_TOLD)
                        .map(it -> it.name() + " (" + it.errorMessage() + ")")
                        .collect(Collectors.joining(", "));
        if (!failures.isEmpty() && response.status() != null) {
            response.status().stream()
                    .filter(it -> it.statusCode() == MISSING_INTERNAL_TOPICS)
                    .forEach(
                            it ->
                                    it.setStatusDetail(
                                            it.statusDetail() + "; creation failed: " + failures));
        }
        return response;
    }

    @Override
    StreamsGroupHeartbeatResponseData failed(
            Request<StreamsGroupHeartbeatRequestData> request, Errors error) {
        return new StreamsGroupHeartbeatResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }
}
