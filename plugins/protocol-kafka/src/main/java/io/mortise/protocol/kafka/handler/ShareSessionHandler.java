// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.Groups;
import io.mortise.protocol.kafka.coordinator.ShareGroups;
import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.share.Acknowledgement;
import io.mortise.protocol.kafka.share.PartitionId;
import io.mortise.protocol.kafka.share.ShareScope;
import io.mortise.protocol.kafka.share.ShareSession;
import io.mortise.protocol.kafka.share.ShareSessions;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The base class for ShareFetch and ShareAcknowledge, which handles authorization and the member's
 * session.
 */
abstract class ShareSessionHandler<Q extends ApiMessage> extends GroupHandler<Q> {
    private static final int MAX_MEMBER_CHARACTERS = 36;
    private static final long PAUSE_MILLIS = 500;

    private final Services services;
    private final ShareSessions sessions;

    ShareSessionHandler(Services services, GroupCoordinators coordinators, ShareSessions sessions) {
        super(coordinators);
        this.services = services;
        this.sessions = sessions;
    }

    /**
     * The fields that both requests have.
     *
     * @param renewing whether the request may renew locks
     */
    record Call(
            @Nullable String group,
            @Nullable String member,
            int epoch,
            boolean renewing,
            Map<PartitionId, List<Acknowledgement>> acknowledgements) {
        /** Creates a call with no acknowledgements yet. */
        Call(@Nullable String group, @Nullable String member, int epoch, boolean renewing) {
            this(group, member, epoch, renewing, new LinkedHashMap<>());
        }

        /**
         * Returns the mutable list of a partition's acknowledgements. A request may contain a
         * partition more than once.
         */
        List<Acknowledgement> of(Uuid topicId, int partition) {
            return acknowledgements.computeIfAbsent(
                    new PartitionId(topicId, partition), _ -> new ArrayList<>());
        }
    }

    abstract Call call(Q asked);

    /** Validates the request and returns its error, or {@link Errors#NONE}. */
    abstract Errors fault(Q asked, Call call);

    /** Responds to a request whose acknowledgements have been submitted. */
    abstract void serve(
            Request<Q> request,
            ShareSession session,
            CompletionStage<Map<PartitionId, ApiError>> acknowledged,
            ShareScope scope);

    static boolean legalMember(String id) {
        return !id.isEmpty() && id.length() <= MAX_MEMBER_CHARACTERS;
    }

    @Override
    final void handle(Request<Q> request, Groups groups) {
        Call call = call(request.message());
        String group = call.group();
        String member = call.member();
        Errors fault = fault(request.message(), call);
        if (group == null || member == null || !legalMember(member)) {
            request.respond(failed(request, Errors.INVALID_REQUEST));
        } else if (!Access.group(request.connection().identity(), Operation.READ, group)) {
            request.respond(failed(request, Errors.GROUP_AUTHORIZATION_FAILED));
        } else if (fault != Errors.NONE) {
            request.respond(failed(request, fault));
        } else {
            ShareSession session = session(request, group, member, call.epoch());
            if (session != null) {
                ShareScope scope = scope(request.connection(), groups.share(), group);
                var acknowledged =
                        session.acknowledge(call.acknowledgements(), call.renewing(), scope);
                serve(request, session, acknowledged, scope);
                if (call.epoch() == ShareSessions.LAST_EPOCH) {
                    sessions.end(request.connection(), group, member, acknowledged);
                }
            }
        }
    }

    /**
     * Returns the request's session. If there is none, sends an error response and returns null.
     */
    private @Nullable ShareSession session(
            Request<Q> request, String group, String member, int epoch) {
        KafkaConnection connection = request.connection();
        if (epoch == ShareSessions.FIRST_EPOCH) {
            ShareSession begun = sessions.begin(connection, group, member);
            if (begun == null) {
                // Delay the response, because clients retry immediately.
                ApiMessage refusal = failed(request, Errors.SHARE_SESSION_LIMIT_REACHED);
                connection
                        .loop()
                        .schedule(
                                () -> request.respond(refusal),
                                PAUSE_MILLIS,
                                TimeUnit.MILLISECONDS);
            }
            return begun;
        }
        ShareSession known = sessions.find(connection, group, member);
        if (known != null && (epoch == ShareSessions.LAST_EPOCH || known.advance(epoch))) {
            return known;
        }
        request.respond(
                failed(
                        request,
                        known == null
                                ? Errors.SHARE_SESSION_NOT_FOUND
                                : Errors.INVALID_SHARE_SESSION_EPOCH));
        return null;
    }

    private ShareScope scope(KafkaConnection connection, ShareGroups groups, String group) {
        return new ShareScope(
                groups.queues(),
                groups.settings(group),
                id -> services.find(connection, id),
                topic -> Access.topic(connection.identity(), Operation.READ, topic.name()),
                () -> Access.group(connection.identity(), Operation.READ, group),
                services.broker().tracing());
    }
}
