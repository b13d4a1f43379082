// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import io.mortise.protocol.rocketmq.codec.JsonWriter;
import io.mortise.protocol.rocketmq.core.Caller;
import io.mortise.protocol.rocketmq.core.Catalog;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.ListedClient;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.mapping.Names;
import io.mortise.protocol.rocketmq.pop.PopQueues;
import io.mortise.protocol.rocketmq.session.Clients;
import io.mortise.protocol.rocketmq.session.OffsetResets;
import io.mortise.protocol.rocketmq.session.QueueLocks;
import io.mortise.protocol.rocketmq.session.Request;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.protocol.Audit;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The state and helper methods that the remoting handlers of one plugin instance share. */
public record Remoting(
        Services services, Clients clients, QueueLocks locks, OffsetResets resets, PopQueues pop) {
    public Remoting(Services services, PopQueues pop) {
        this(
                services,
                new Clients(services),
                new QueueLocks(services.clock()),
                new OffsetResets(services.offsets(), pop),
                pop);
    }

    /** Returns the group's remoting and gRPC consumers, sorted by client id. */
    List<ListedClient> consumers(GroupId group) {
        return sorted(clients.consumers(group), services.grpcMembers().consumers(group));
    }

    /** Returns the group's remoting and gRPC producers, sorted by client id. */
    List<ListedClient> producers(GroupId group) {
        return sorted(clients.producers(group), services.grpcMembers().producers(group));
    }

    private static List<ListedClient> sorted(
            List<? extends ListedClient> some, List<? extends ListedClient> others) {
        return Stream.<ListedClient>concat(some.stream(), others.stream())
                .sorted(Comparator.comparing(ListedClient::clientId))
                .toList();
    }

    /** Returns RocketMQ's MessageQueue as a JSON object. */
    Map<String, Object> queue(String topic, int queueId) {
        return JsonWriter.object(
                "brokerName", services.settings().brokerName(), "queueId", queueId, "topic", topic);
    }

    /**
     * Returns the group named by a request field, after authorizing the operation on it. The group
     * need not exist.
     */
    static GroupId group(Request request, Operation operation, String field) {
        String name = Names.checkGroup(request.fields().text(field));
        request.caller().require(operation, ResourceType.GROUP, name);
        return new GroupId(request.caller().tenant(), name);
    }

    /** Returns the partition named by the request fields {@code topic} and {@code queueId}. */
    Partition partition(Request request, Operation operation) {
        return Catalog.partition(
                services.catalog()
                        .require(request.caller(), operation, request.fields().text("topic")),
                request.fields().integer("queueId"));
    }

    /**
     * Applies an administrative change and responds once it is recorded in the audit log.
     *
     * @param change checks authorization, then applies the change
     */
    void audited(
            Request request, String action, String resource, Supplier<CompletionStage<?>> change) {
        request.after(audit(request, action, resource, change), _ -> request.reply());
    }

    /** Like {@link #audited}, but does not send a response. */
    CompletionStage<?> audit(
            Request request, String action, String resource, Supplier<CompletionStage<?>> change) {
        Caller caller = request.caller();
        Function<Boolean, CompletionStage<Void>> note =
                allowed ->
                        services.context()
                                .audit()
                                .record(
                                        new Audit.Change(
                                                caller.principal(),
                                                caller.host(),
                                                "rocketmq",
                                                action,
                                                resource,
                                                Map.of(),
                                                allowed));
        try {
            return change.get().thenCompose(_ -> note.apply(true));
        } catch (RefusedException refused) {
            if (refused.refusal().reason() != Reason.NOT_AUTHORIZED) {
                throw refused;
            }
            return note.apply(false).thenCompose(_ -> CompletableFuture.failedFuture(refused));
        }
    }

    /** Returns a stage that completes when all the given stages have completed. */
    static CompletionStage<Void> all(List<? extends CompletionStage<?>> stages) {
        return CompletableFuture.allOf(
                stages.stream()
                        .map(CompletionStage::toCompletableFuture)
                        .toArray(CompletableFuture<?>[]::new));
    }
}
