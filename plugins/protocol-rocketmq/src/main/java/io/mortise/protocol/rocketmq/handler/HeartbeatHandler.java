// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.handler;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.protocol.rocketmq.codec.Fields;
import io.mortise.protocol.rocketmq.codec.MalformedException;
import io.mortise.protocol.rocketmq.codec.ResponseCode;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.GroupOffsets;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.core.Subscription;
import io.mortise.protocol.rocketmq.mapping.Names;
import io.mortise.protocol.rocketmq.session.Clients;
import io.mortise.protocol.rocketmq.session.Member;
import io.mortise.protocol.rocketmq.session.Rejection;
import io.mortise.protocol.rocketmq.session.Request;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Handles client heartbeats and unregistration, consumer group membership queries, and queue locks.
 */
final class HeartbeatHandler {
    private static final int MAX_NAME_CHARACTERS = 1024;
    private static final int MAX_SUBSCRIPTIONS = 10_000;

    private final Remoting remoting;
    private final Services services;
    private final Clients clients;

    HeartbeatHandler(Remoting remoting) {
        this.remoting = remoting;
        this.services = remoting.services();
        this.clients = remoting.clients();
    }

    /** Makes the client a member of a producer group. */
    static void produce(Remoting remoting, Request request, String group, String clientId) {
        Member member =
                member(request, clientId, remoting.services().clock(), Fields.NONE, Map.of());
        remoting.clients()
                .producing(
                        new GroupId(request.caller().tenant(), group),
                        member,
                        new TransactionChecker(member));
    }

    private static Member member(
            Request request,
            String clientId,
            Clock clock,
            Fields data,
            Map<String, Subscription> subscriptions) {
        return new Member(
                request.connection(),
                request.caller(),
                clientId,
                request.command().language(),
                request.command().version(),
                clock.wallMillis(),
                data,
                subscriptions);
    }

    /**
     * Registers the client in each group of the heartbeat. A refusal for one consumer group does
     * not prevent it from joining the others.
     */
    void heartbeat(Request request) {
        Fields body = request.json();
        String clientId = name(body, "clientID");
        request.connection().connection().identified(clientId, request.caller().principal());
        for (Fields producer : body.objects("producerDataSet")) {
            produce(remoting, request, name(producer, "groupName"), clientId);
        }
        List<CompletionStage<?>> joined = new ArrayList<>();
        for (Fields consumer : body.objects("consumerDataSet")) {
            try {
                joined.add(join(request, clientId, consumer));
            } catch (RefusedException | Rejection refused) {
                joined.add(CompletableFuture.failedFuture(refused));
            }
            warnIfRefused(consumer.text("groupName"), joined.getLast());
        }
        request.after(Remoting.all(joined), _ -> request.reply());
    }

    private void warnIfRefused(String group, CompletionStage<?> joined) {
        joined.whenComplete(
                (_, failure) -> {
                    if (failure != null) {
                        Throwable cause =
                                failure instanceof CompletionException
                                        ? failure.getCause()
                                        : failure;
                        services.warnings()
                                .consumerRefused(group, String.valueOf(cause.getMessage()));
                    }
                });
    }

    /**
     * Reads a client id or producer group name. Its length is limited, because it stays in memory
     * while the client is connected.
     */
    static String name(Fields fields, String field) {
        String name = fields.text(field);
        if (name.length() > MAX_NAME_CHARACTERS) {
            throw new MalformedException(
                    "the field '"
                            + field
                            + "' must not exceed "
                            + MAX_NAME_CHARACTERS
                            + " characters");
        }
        return name;
    }

    private CompletionStage<?> join(Request request, String clientId, Fields consumer) {
        GroupId group = services.groups().admit(request.caller(), consumer.text("groupName"));
        Map<String, Subscription> subscriptions = new HashMap<>();
        for (Fields data : consumer.objects("subscriptionDataSet")) {
            subscriptions.put(data.text("topic"), subscription(data));
            if (subscriptions.size() > MAX_SUBSCRIPTIONS) {
                throw new RefusedException(
                        Reason.QUOTA_EXCEEDED,
                        "a consumer of group '"
                                + group.name()
                                + "' can have at most "
                                + MAX_SUBSCRIPTIONS
                                + " subscriptions; use several groups");
            }
        }
        Member member = member(request, clientId, services.clock(), consumer, subscriptions);
        String retry = Names.RETRY + group.name();
        if (subscriptions.containsKey(retry)
                && services.catalog().find(group.tenant(), retry) == null) {
            return services.catalog()
                    .createAutomatically(request.caller(), retry)
                    .thenRunAsync(
                            () -> clients.consuming(group, member), request.connection().loop());
        }
        clients.consuming(group, member);
        return completedFuture(null);
    }

    private Subscription subscription(Fields data) {
        try {
            return Subscription.of(data, services.records());
        } catch (RefusedException wrong) {
            throw new Rejection(ResponseCode.SUBSCRIPTION_PARSE_FAILED, wrong.refusal().message());
        }
    }

    void unregister(Request request) {
        TenantId tenant = request.caller().tenant();
        clients.stoppedProducing(
                new GroupId(tenant, request.fields().text("producerGroup", "")),
                request.connection());
        clients.stoppedConsuming(
                new GroupId(tenant, request.fields().text("consumerGroup", "")),
                request.connection());
        request.reply();
    }

    void checkSubscription(Request request) {
        subscription(request.json().object("subscriptionData"));
        request.reply();
    }

    void consumerIds(Request request) {
        GroupId group = Remoting.group(request, Operation.DESCRIBE, "consumerGroup");
        List<String> ids =
                clients.consumers(group).stream().map(Member::clientId).distinct().toList();
        if (ids.isEmpty()) {
            // Respond with an error, not an empty list, so that after a restart clients keep their
            // queues until they have registered again.
            throw new Rejection(
                    ResponseCode.SYSTEM_ERROR, "no consumer for this group, " + group.name());
        }
        request.replyJson(Map.of("consumerIdList", ids));
    }

    void lock(Request request) {
        Fields body = request.json();
        GroupId group = services.groups().admit(request.caller(), body.text("consumerGroup"));
        String clientId = name(body, "clientId");
        List<Object> locked = new ArrayList<>();
        for (Fields queue : body.objects("mqSet")) {
            GroupOffsets.QueueId id = queueId(request, queue);
            if (id != null && remoting.locks().lock(group, id, clientId)) {
                locked.add(queue.values());
            }
        }
        request.replyJson(Map.of("lockOKMQSet", locked));
    }

    void unlock(Request request) {
        Fields body = request.json();
        GroupId group = services.groups().admit(request.caller(), body.text("consumerGroup"));
        for (Fields queue : body.objects("mqSet")) {
            GroupOffsets.QueueId id = queueId(request, queue);
            if (id != null) {
                remoting.locks().unlock(group, id, body.text("clientId"));
            }
        }
        request.reply();
    }

    private GroupOffsets.@Nullable QueueId queueId(Request request, Fields queue) {
        Topic topic =
                services.catalog().find(request.caller(), Operation.DESCRIBE, queue.text("topic"));
        int id = queue.integer("queueId", 0);
        return topic == null || id < 0 || id >= topic.partitionCount()
                ? null
                : new GroupOffsets.QueueId(topic.id(), id);
    }
}
