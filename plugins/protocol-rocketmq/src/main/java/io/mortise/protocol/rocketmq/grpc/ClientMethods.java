// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import io.mortise.protocol.rocketmq.core.Catalog;
import io.mortise.protocol.rocketmq.core.GroupSettings;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.core.TopicSettings;
import io.mortise.protocol.rocketmq.grpc.wire.ClientType;
import io.mortise.protocol.rocketmq.grpc.wire.Code;
import io.mortise.protocol.rocketmq.grpc.wire.Endpoints;
import io.mortise.protocol.rocketmq.grpc.wire.Requests;
import io.mortise.protocol.rocketmq.grpc.wire.Resource;
import io.mortise.protocol.rocketmq.grpc.wire.Responses;
import io.mortise.protocol.rocketmq.grpc.wire.Settings;
import io.mortise.protocol.rocketmq.grpc.wire.StackTraces;
import io.mortise.protocol.rocketmq.grpc.wire.Status;
import io.mortise.protocol.rocketmq.mapping.Names;
import io.mortise.protocol.rocketmq.pop.Poll;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;

import java.util.List;
import java.util.stream.IntStream;

/** What every client asks: routes, its settings, and that it is there. */
record ClientMethods(Services services, Lookups lookups) {
    static final String NO_LITE_TOPICS = "Mortise has no lite topics";

    private static final int BATCH_SIZE = 32;

    /**
     * A push consumer that shuts down waits for its poll, so this is shorter than RocketMQ's 20 s.
     */
    private static final long POLL_MILLIS = 5000;

    void queryRoute(Request request) {
        var query = Requests.QueryRoute.read(request.bytes());
        Route route = route(request, query.topic(), query.endpoints());
        request.answer(
                Responses.route(
                        IntStream.range(0, Math.max(route.readQueues, route.writeQueues))
                                .mapToObj(id -> queue(query.topic(), route, id, query.endpoints()))
                                .toList()));
    }

    /** Every consumer takes from all queues, in FIFO groups too: the broker keeps the order. */
    void queryAssignment(Request request) {
        var query = Requests.QueryAssignment.read(request.bytes());
        lookups.group(request, query.group());
        Route route = route(request, query.topic(), query.endpoints());
        request.answer(Responses.assignment(queue(query.topic(), route, -1, query.endpoints())));
    }

    private record Route(TopicSettings settings, int readQueues, int writeQueues) {}

    /**
     * These clients do not start without a route, so a topic that a send would create has one. The
     * request does not create it: it may come from a consumer of a deleted topic.
     */
    private Route route(Request request, Resource resource, Endpoints endpoints) {
        StatusException.require(
                !endpoints.isEmpty(), Code.ILLEGAL_ACCESS_POINT, "the request names no endpoints");
        String name = resource.fullName();
        Topic topic = services.catalog().find(request.caller(), Operation.DESCRIBE, name);
        if (!resource.namespace().isEmpty()) {
            services.warnings().namespaceUsed(name);
        }
        if (topic != null) {
            TopicSettings settings = services.catalog().settings(topic);
            return new Route(settings, settings.readQueues(topic), settings.writeQueues(topic));
        }
        if (!services.catalog().mayCreateAutomatically(request.caller(), name)) {
            throw Catalog.unknown(name);
        }
        request.session().routedInAdvance();
        int queues =
                Names.groupOf(name) == null ? services.broker().topics().defaultPartitions() : 1;
        return new Route(TopicSettings.DEFAULT, queues, queues);
    }

    /** The broker is where the client found it, behind whatever proxies and mapped ports. */
    private Responses.RoutedQueue queue(Resource name, Route route, int id, Endpoints endpoints) {
        TopicSettings settings = route.settings;
        return new Responses.RoutedQueue(
                name,
                id,
                (settings.permission() & TopicSettings.READABLE) != 0 && id < route.readQueues,
                (settings.permission() & TopicSettings.WRITABLE) != 0 && id < route.writeQueues,
                services.settings().brokerName(),
                endpoints,
                GrpcMapping.acceptedTypes(settings));
    }

    void heartbeat(Request request) {
        var heartbeat = Requests.Heartbeat.read(request.bytes());
        if (consumes(heartbeat.type()) && !heartbeat.group().name().isEmpty()) {
            lookups.group(request, heartbeat.group());
            if (request.session().settings() == null) {
                // On a new connection, some clients send their settings only minutes later.
                request.session()
                        .describe(
                                new Settings(
                                        heartbeat.type(),
                                        List.of(),
                                        heartbeat.group(),
                                        List.of(),
                                        "OTHER",
                                        ""));
            }
        }
        request.answer(Status.OK);
    }

    void terminate(Request request) {
        request.session().client().end(request.session());
        request.answer(Status.OK);
    }

    /** Takes a client's settings, or its answer to a command. */
    void telemetry(Request request) {
        Settings said = Settings.read(request.bytes());
        if (said == null) {
            StackTraces traces = StackTraces.read(request.bytes());
            if (traces != null) {
                request.session().told(traces);
            }
            return;
        }
        StatusException.require(
                said.type() != ClientType.UNSPECIFIED,
                Code.UNRECOGNIZED_CLIENT_TYPE,
                "the settings name no known client type");
        StatusException.require(
                !request.session().client().congested(),
                Code.TOO_MANY_REQUESTS,
                "the client has not read the answers that it was sent");
        if (consumes(said.type())) {
            GroupSettings group = services.groups().settings(lookups.group(request, said.group()));
            int attempts = Math.clamp(group.retryMaxTimes() + 1L, 1, Integer.MAX_VALUE);
            request.call()
                    .send(
                            said.ofConsumer(
                                    group.consumeMessageOrderly(),
                                    attempts,
                                    retryMillis(group),
                                    BATCH_SIZE,
                                    POLL_MILLIS));
        } else {
            request.call().send(said.ofProducer(services.settings().maxMessageBytes()));
        }
        request.session().attach(request.call(), said);
    }

    private static boolean consumes(ClientType type) {
        return switch (type) {
            case UNSPECIFIED, PRODUCER -> false;
            case PUSH_CONSUMER, SIMPLE_CONSUMER, PULL_CONSUMER -> true;
            case LITE_PUSH_CONSUMER, LITE_SIMPLE_CONSUMER ->
                    throw new StatusException(Code.NOT_IMPLEMENTED, NO_LITE_TOPICS);
        };
    }

    /**
     * The waits before the retries of a push consumer, by the group's policy or else the delay
     * levels.
     */
    private List<Long> retryMillis(GroupSettings group) {
        List<Long> waits = group.retryMillis();
        return (waits.isEmpty() ? services.settings().delayLevelsMillis() : waits)
                .stream().map(wait -> Math.clamp(wait, 0, Poll.MAX_INVISIBLE_MILLIS)).toList();
    }
}
