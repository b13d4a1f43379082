// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.grpc.wire.Code;
import io.mortise.protocol.rocketmq.grpc.wire.Status;
import io.mortise.protocol.rocketmq.pop.PopQueues;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Maps request paths to the methods of the gRPC service. Each method runs on its call's event loop
 * and either responds or throws.
 */
final class Methods {
    private static final String SERVICE = "/apache.rocketmq.v2.MessagingService/";

    /** The path of the only method with a request stream. */
    static final String TELEMETRY = SERVICE + "Telemetry";

    private final Map<String, Consumer<Request>> byPath = new HashMap<>();

    Methods(Services services, PopQueues pop) {
        var lookups = new RequestResolver(services);
        var clients = new ClientMethods(services, lookups);
        add("QueryRoute", clients::queryRoute);
        add("QueryAssignment", clients::queryAssignment);
        add("Heartbeat", clients::heartbeat);
        add("Telemetry", clients::telemetry);
        add("NotifyClientTermination", clients::terminate);
        var producers = new ProducerMethods(services);
        add("SendMessage", producers::send);
        add("EndTransaction", producers::endTransaction);
        add("RecallMessage", producers::recall);
        var consumers = new PopMethods(services, lookups, pop);
        add("ReceiveMessage", consumers::receive);
        add("AckMessage", consumers::acknowledge);
        add("ChangeInvisibleDuration", consumers::changeInvisibleDuration);
        add("ForwardMessageToDeadLetterQueue", consumers::forwardToDeadLetters);
        var pullers = new PullMethods(services, lookups);
        add("PullMessage", pullers::pull);
        add("UpdateOffset", pullers::updateOffset);
        add("GetOffset", pullers::getOffset);
        add("QueryOffset", pullers::queryOffset);
        add(
                "SyncLiteSubscription",
                request ->
                        request.answer(
                                new Status(Code.NOT_IMPLEMENTED, ClientMethods.NO_LITE_TOPICS)));
    }

    private void add(String name, Consumer<Request> method) {
        byPath.put(SERVICE + name, method);
    }

    @Nullable Consumer<Request> find(String path) {
        return byPath.get(path);
    }
}
