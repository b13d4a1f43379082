// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import io.mortise.protocol.rocketmq.codec.Command;
import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.codec.JsonWriter;
import io.mortise.protocol.rocketmq.codec.RequestCode;
import io.mortise.protocol.rocketmq.codec.ResponseCode;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.GrpcMembers;
import io.mortise.protocol.rocketmq.core.ListedClient;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.core.Subscription;
import io.mortise.protocol.rocketmq.mapping.MessageIds;
import io.mortise.protocol.rocketmq.session.Clients;
import io.mortise.protocol.rocketmq.session.Member;
import io.mortise.protocol.rocketmq.session.Rejection;
import io.mortise.protocol.rocketmq.session.Request;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Operation;
import io.netty.buffer.Unpooled;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Handles mqadmin requests about connected clients. */
final class ClientAdministration {
    private final Remoting remoting;
    private final Services services;
    private final Clients clients;

    ClientAdministration(Remoting remoting) {
        this.remoting = remoting;
        this.services = remoting.services();
        this.clients = remoting.clients();
    }

    void consumers(Request request) {
        List<ListedClient> members =
                online(Remoting.group(request, Operation.DESCRIBE, "consumerGroup"));
        Map<String, Object> subscriptions = new TreeMap<>();
        members.forEach(member -> subscriptions.putAll(member.subscriptionTable()));
        Fields first = members.getFirst().data();
        request.replyJson(
                JsonWriter.object(
                        "connectionSet",
                        connections(members),
                        "subscriptionTable",
                        subscriptions,
                        "consumeType",
                        first.optional("consumeType"),
                        "messageModel",
                        members.getFirst().broadcasting() ? "BROADCASTING" : "CLUSTERING",
                        "consumeFromWhere",
                        first.optional("consumeFromWhere")));
    }

    private List<ListedClient> online(GroupId group) {
        List<ListedClient> members = remoting.consumers(group);
        if (members.isEmpty()) {
            throw new Rejection(
                    ResponseCode.CONSUMER_NOT_ONLINE,
                    "the consumer group[" + group.name() + "] not online");
        }
        return members;
    }

    private static Object connections(List<ListedClient> members) {
        return members.stream()
                .map(
                        it ->
                                JsonWriter.object(
                                        "clientId",
                                        it.clientId(),
                                        "clientAddr",
                                        it.address(),
                                        "language",
                                        it.language(),
                                        "version",
                                        it.version()))
                .toList();
    }

    void subscription(Request request) {
        GroupId group = Remoting.group(request, Operation.DESCRIBE, "group");
        String topic = request.fields().text("topic");
        Subscription found = clients.subscription(group, topic);
        Map<String, ?> data =
                found != null
                        ? found.data().values()
                        : services.grpcMembers().consumers(group).stream()
                                .map(it -> it.subscriptionTable().get(topic))
                                .filter(Objects::nonNull)
                                .findAny()
                                .orElse(null);
        request.replyJson(
                JsonWriter.object("group", group.name(), "topic", topic, "subscriptionData", data));
    }

    void producers(Request request) {
        request.caller().requireOnCluster(Operation.DESCRIBE);
        String name = request.fields().text("producerGroup");
        List<ListedClient> members =
                remoting.producers(new GroupId(request.caller().tenant(), name));
        if (members.isEmpty()) {
            throw new Rejection(
                    ResponseCode.SYSTEM_ERROR, "the producer group[" + name + "] not exist");
        }
        request.replyJson(Map.of("connectionSet", connections(members)));
    }

    void allProducers(Request request) {
        request.caller().requireOnCluster(Operation.DESCRIBE);
        Map<String, Object> table = new TreeMap<>();
        TenantId tenant = request.caller().tenant();
        Set<GroupId> groups = new HashSet<>(clients.producerGroups(tenant));
        groups.addAll(services.grpcMembers().producerGroups(tenant));
        for (GroupId group : groups) {
            table.put(
                    group.name(),
                    remoting.producers(group).stream()
                            .map(
                                    it ->
                                            JsonWriter.object(
                                                    "clientId",
                                                    it.clientId(),
                                                    "remoteIP",
                                                    it.address(),
                                                    "language",
                                                    it.language(),
                                                    "version",
                                                    it.version(),
                                                    "lastUpdateTimestamp",
                                                    it.seenMillis()))
                            .toList());
        }
        request.replyJson(Map.of("data", table));
    }

    /**
     * Responds with a consumer's settings and, if requested, its stack traces. Requires READ
     * permission on the group.
     */
    void runningInfo(Request request) {
        GroupId group = Remoting.group(request, Operation.READ, "consumerGroup");
        ListedClient client = member(request, group);
        if (!(client instanceof Member member)) {
            runningInfo(request, (GrpcMembers.Member) client);
            return;
        }
        relay(
                request,
                member.connection()
                        .call(
                                RequestCode.GET_CONSUMER_RUNNING_INFO,
                                new byte[0],
                                "consumerGroup",
                                group.name(),
                                "clientId",
                                member.clientId(),
                                "jstackEnable",
                                request.fields().flag("jstackEnable", false)));
    }

    /**
     * Responds for a gRPC client, which reports only its stack traces. The other values come from
     * its settings.
     */
    private static void runningInfo(Request request, GrpcMembers.Member member) {
        request.after(
                request.fields().flag("jstackEnable", false)
                        ? member.stackTraces()
                        : CompletableFuture.completedFuture(""),
                threads ->
                        request.replyJson(
                                JsonWriter.object(
                                        "properties",
                                        Map.of(
                                                "PROP_CONSUME_TYPE",
                                                member.data().text("consumeType"),
                                                "PROP_CONSUMER_START_TIMESTAMP",
                                                Long.toString(member.sinceMillis())),
                                        "subscriptionSet",
                                        member.subscriptionTable().values(),
                                        "jstack",
                                        threads.isEmpty() ? null : threads)));
    }

    void consumeDirectly(Request request) {
        GroupId group = Remoting.group(request, Operation.READ, "consumerGroup");
        if (!(member(request, group) instanceof Member member)) {
            throw new Rejection(
                    ResponseCode.SYSTEM_ERROR,
                    "a message cannot be pushed directly to a gRPC client: send it again, or reset"
                            + " the group's offset");
        }
        String id = request.fields().text("msgId");
        relay(
                request,
                OffsetHandler.stored(services, request, MessageIds.position(id))
                        .thenCompose(
                                message ->
                                        member.connection()
                                                .call(
                                                        RequestCode.CONSUME_MESSAGE_DIRECTLY,
                                                        message,
                                                        "consumerGroup",
                                                        group.name(),
                                                        "clientId",
                                                        member.clientId(),
                                                        "msgId",
                                                        id,
                                                        "brokerName",
                                                        services.settings().brokerName())));
    }

    private ListedClient member(Request request, GroupId group) {
        String clientId = request.fields().text("clientId");
        return online(group).stream()
                .filter(it -> it.clientId().equals(clientId))
                .findAny()
                .orElseThrow(
                        () ->
                                new Rejection(
                                        ResponseCode.CONSUMER_NOT_ONLINE,
                                        "the consumer '" + clientId + "' is not online"));
    }

    private static void relay(Request request, CompletionStage<Command> call) {
        request.after(
                call,
                response ->
                        request.answer(
                                response.code(),
                                response.remark(),
                                Unpooled.wrappedBuffer(response.body())));
    }
}
