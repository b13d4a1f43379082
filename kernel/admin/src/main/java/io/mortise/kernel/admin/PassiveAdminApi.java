// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The part of the admin API that a cluster's member answers to admin plugins without an active
 * node. It changes no data, and requires the same rights as {@link AdminRouter}. Thread-safe.
 */
public final class PassiveAdminApi implements Administration {
    private final InactiveNode node;
    private final AdminLogins logins;
    private final BrokerSecurity security;
    private final Supplier<String> metrics;
    private final AdminRouter profiling;

    /**
     * Creates the API.
     *
     * @param metrics supplies the metrics in Prometheus' text format
     * @param profiling has this node's {@link ProfileRoutes}, and receives no other requests
     */
    public PassiveAdminApi(
            InactiveNode node,
            AdminLogins logins,
            BrokerSecurity security,
            Supplier<String> metrics,
            AdminRouter profiling) {
        this.node = node;
        this.logins = logins;
        this.security = security;
        this.metrics = metrics;
        this.profiling = profiling;
    }

    /** Returns a complete HTTP response with status 503, for a request that cannot be relayed. */
    public static byte[] unavailableResponse(String why) {
        String message = "the request was not sent to an active node: " + why;
        byte[] body = AdminJson.refused(new Refusal(Reason.NOT_READY, message)).body();
        return ("HTTP/1.1 503 Service Unavailable\r\n"
                        + "content-type: application/json; charset=utf-8\r\n"
                        + "cache-control: no-store\r\n"
                        + "x-content-type-options: nosniff\r\n"
                        + "connection: close\r\n"
                        + ("content-length: " + body.length + "\r\n\r\n")
                        + new String(body, UTF_8))
                .getBytes(UTF_8);
    }

    /**
     * Handles a request of the control socket, which may be forwarded to the active node. Blocks.
     */
    public Response handleCommand(Request request) {
        return request.path().equals(ProfileRoutes.PATH)
                ? handle(request).toCompletableFuture().join()
                : node.handle(request);
    }

    @Override
    public CompletionStage<Response> handle(Request request) {
        return handle(Caller.OWNER, request);
    }

    @Override
    public CompletionStage<Response> handle(Caller caller, Request request) {
        if (request.path().equals(ProfileRoutes.PATH)) {
            return profiling.handle(caller, request);
        }
        boolean cluster =
                request.method().equals("GET") && request.path().equals("/api/v1/cluster");
        Response refused = cluster ? refusal(caller) : notActive();
        return refused == null ? node.describeCluster() : completedFuture(refused);
    }

    @Override
    public List<String> ignoredParameters(Request request) {
        // The only other request that succeeds here is GET /cluster, which has no parameters.
        return request.path().equals(ProfileRoutes.PATH)
                ? profiling.ignoredParameters(request)
                : request.query().keySet().stream().sorted().toList();
    }

    @Override
    public Response metrics(Caller caller) {
        return Objects.requireNonNullElseGet(
                refusal(caller), () -> new Response(200, metrics().getBytes(UTF_8)));
    }

    private @Nullable Response refusal(Caller caller) {
        Refusal refusal = new CallerRights(security, caller).onBroker(Operation.DESCRIBE);
        return refusal == null ? null : AdminJson.refused(refusal);
    }

    private static Response notActive() {
        return AdminJson.refused(
                new Refusal(Reason.NOT_READY, "only the active node answers this request"));
    }

    @Override
    public String metrics() {
        return metrics.get();
    }

    @Override
    public boolean authorized(byte[] token) {
        return logins.isAdminToken(token);
    }

    /** Accepts this node's token only, because no connection is relayed to a passive node. */
    @Override
    public boolean authorized(byte[] token, Connection connection) {
        return authorized(token);
    }

    @Override
    public CompletionStage<Response> logIn(byte[] body, InetSocketAddress remote) {
        return completedFuture(notActive());
    }

    @Override
    public @Nullable Caller session(byte[] token, String host) {
        return null;
    }

    @Override
    public CompletionStage<Event> follow(Caller caller, Request request, @Nullable String after) {
        return completedFuture(new Event(notActive(), null));
    }

    @Override
    public String role() {
        return node.role();
    }

    @Override
    public boolean isInSync() {
        return node.isInSync();
    }

    @Override
    public boolean awaitsFounder() {
        return node.awaitsFounder();
    }

    @Override
    public Health health() {
        return node.health();
    }

    @Override
    public Health publicHealth() {
        return PublicHealth.of(health());
    }
}
