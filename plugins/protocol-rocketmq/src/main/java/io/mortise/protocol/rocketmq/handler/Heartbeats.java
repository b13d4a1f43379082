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
import io.mortise.protocol.rocketmq.mapping.Names;
import io.mortise.protocol.rocketmq.session.Clients;
import io.mortise.protocol.rocketmq.session.Member;
import io.mortise.protocol.rocketmq.session.Rejection;
import io.mortise.protocol.rocketmq.session.Request;
import io.mortise.protocol.rocketmq.session.Subscription;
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
import java.util.concurrent.CompletionStage;

/** Clients come, stay and go; consumers find each other, and lock queues. */
final class Heartbeats {
    private static final int MAX_CLIENT_ID_CHARACTERS = 1024;

    private final Remoting remoting;
    private final Services services;
    private final Clients clients;

    Heartbeats(Remoting remoting) {
        this.remoting = remoting;
        this.services = remoting.services();
        this.clients = remoting.clients();
    }

    static Member member(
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

    /** One client has many groups: one that is refused does not keep it out of the others. */
    void heartbeat(Request request) {
        Fields body = request.json();
        String clientId = clientId(body, "clientID");
        request.connection().connection().identified(clientId, request.caller().principal());
        for (Fields producer : body.objects("producerDataSet")) {
            clients.producing(
                    new GroupId(request.caller().tenant(), producer.text("groupName")),
                    member(request, clientId, services.clock(), producer, Map.of()));
        }
        List<CompletionStage<?>> joined = new ArrayList<>();
        for (Fields consumer : body.objects("consumerDataSet")) {
            try {
                joined.add(join(request, clientId, consumer));
            } catch (RefusedException | Rejection refused) {
                joined.add(CompletableFuture.failedFuture(refused));
            }
        }
        request.after(Remoting.all(joined), _ -> request.reply());
    }

    private static String clientId(Fields body, String field) {
        String id = body.text(field);
        if (id.length() > MAX_CLIENT_ID_CHARACTERS) {
            throw new MalformedException(
                    "a client id has " + MAX_CLIENT_ID_CHARACTERS + " characters at most");
        }
        return id;
    }

    private CompletionStage<?> join(Request request, String clientId, Fields consumer) {
        GroupId group = services.groups().admit(request.caller(), consumer.text("groupName"));
        Map<String, Subscription> subscriptions = new HashMap<>();
        for (Fields data : consumer.objects("subscriptionDataSet")) {
            subscriptions.put(data.text("topic"), Subscription.of(data, services.records()));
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
        Subscription.of(request.json().object("subscriptionData"), services.records());
        request.reply();
    }

    void consumerIds(Request request) {
        GroupId group = Remoting.group(request, Operation.DESCRIBE, "consumerGroup");
        List<String> ids =
                clients.consumers(group).stream().map(Member::clientId).distinct().toList();
        if (ids.isEmpty()) {
            // Not an empty list: after a restart, clients keep their queues until they are known.
            throw new Rejection(
                    ResponseCode.SYSTEM_ERROR, "no consumer for this group, " + group.name());
        }
        request.replyJson(Map.of("consumerIdList", ids));
    }

    void lock(Request request) {
        Fields body = request.json();
        GroupId group = services.groups().admit(request.caller(), body.text("consumerGroup"));
        String clientId = clientId(body, "clientId");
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
