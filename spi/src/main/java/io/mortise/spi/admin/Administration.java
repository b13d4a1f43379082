// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.admin;

import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The broker's administration API. Requests are modelled on HTTP: each has a method, a path below
 * {@code /api/v1} and a JSON body. The kernel's control socket serves the same requests.
 *
 * <p>Methods may be called from any thread. Request handlers run on virtual threads.
 */
@ProviderType
public interface Administration {
    /** Handles a request on behalf of {@link Caller#OWNER}. */
    CompletionStage<Response> handle(Request request);

    /**
     * Handles a request, subject to the access rules for the caller. The returned stage never
     * fails; errors are reported in the response.
     */
    CompletionStage<Response> handle(Caller caller, Request request);

    /**
     * Returns the sorted names of the query parameters that the request's route does not declare,
     * so that the client can be warned. Does not block if {@link #handle} has answered the request
     * with status 200.
     */
    List<String> ignoredParameters(Request request);

    /**
     * Returns true if the addressed node answers a path itself, such as {@code /api/v1/profile}.
     * Such a request must not be {@linkplain PassiveAdminContext#relay relayed}. Does not block.
     */
    boolean isNodeRoute(String path);

    /**
     * Returns true if the given token is the admin token, whose bearer acts as {@link
     * Caller#OWNER}. The comparison takes constant time.
     */
    boolean authorized(byte[] token);

    /**
     * Like {@link #authorized(byte[])}, but also accepts the admin token of the node that
     * {@linkplain PassiveAdminContext#relay relays} the connection. Call it on the connection's
     * event loop.
     */
    boolean authorized(byte[] token, Connection connection);

    /**
     * Returns this node's role in its cluster: {@code opening}, {@code copying}, {@code standby},
     * {@code passive} or {@code active}. Returns null on a single node.
     */
    @Nullable String role();

    /**
     * Returns false on a member of a cluster that does not count towards the majority, because it
     * has not caught up with the active node.
     */
    boolean isInSync();

    /**
     * Returns true on an empty node that waits only for one other node to found the cluster. That
     * may be a running single node, which an orchestrator must now restart.
     */
    boolean awaitsFounder();

    /**
     * Handles {@code POST /api/v1/login}, the only request that has no authenticated caller. The
     * returned stage never fails.
     *
     * @param body the request body, which contains either a user name and password or a one-time
     *     token
     */
    CompletionStage<Response> logIn(byte[] body, InetSocketAddress remote);

    /**
     * Returns the caller whose login session has the given token, or null if there is no such
     * session or it has ended. The lookup counts as a use of the session. Does not block.
     *
     * @param host the peer's address
     */
    @Nullable Caller session(byte[] token, String host);

    /**
     * Returns the next event of a resource that can be followed, such as the messages of a topic.
     * The returned stage never fails.
     *
     * @param after the {@link Event#id} of the previous event, or null to start at the position
     *     that the request specifies
     */
    CompletionStage<Event> follow(Caller caller, Request request, @Nullable String after);

    /**
     * Returns the health of the broker as a load balancer needs it: whether the broker is alive,
     * and whether every started protocol is ready.
     */
    Health health();

    /**
     * Returns {@link #health} for callers who have not logged in. Its alarms name no topic,
     * directory or cause of a failure.
     */
    Health publicHealth();

    /** Returns the broker's metrics in the Prometheus text format 0.0.4. */
    String metrics();

    /**
     * Returns the broker's metrics for a caller. The response has status 200, or reports a refusal
     * in the same way as {@link #handle}.
     */
    Response metrics(Caller caller);

    /**
     * The originator of a request.
     *
     * @param principal the principal that {@link io.mortise.spi.security.Security#authenticate}
     *     reported
     * @param host the peer's address
     * @param session the id of the caller's login session, which is not a secret, or null if the
     *     request is not part of a session
     */
    record Caller(Principal principal, String host, @Nullable String session) {
        /**
         * The holder of the admin token, who is allowed to do everything. Anyone who can read the
         * data directory can read that token.
         */
        public static final Caller OWNER =
                new Caller(Principal.ofBroker(TenantId.DEFAULT), "localhost");

        /**
         * Creates a caller that has no login session and presents a credential with each request.
         */
        public Caller(Principal principal, String host) {
            this(principal, host, null);
        }
    }

    /**
     * A request to the administration API.
     *
     * @param method GET, POST, PUT, PATCH or DELETE
     * @param path the path without the query, such as {@code /api/v1/topics/factory}.
     *     Percent-encoding (RFC 3986, section 2.1) is left as it was received
     * @param query the decoded query parameters
     * @param contentType the content type of the body, or null
     * @param body JSON, or the bytes of a plugin bundle; empty if the request has no body
     * @param traceContext those of the headers {@code traceparent}, {@code tracestate} and {@code
     *     baggage} that the request has
     */
    @SuppressWarnings("ArrayRecordComponent") // passed through, never compared
    record Request(
            String method,
            String path,
            Map<String, String> query,
            @Nullable String contentType,
            byte[] body,
            Map<String, String> traceContext) {
        public Request {
            query = Map.copyOf(query);
            traceContext = Map.copyOf(traceContext);
        }

        /** Creates a request that is not part of a trace. */
        public Request(
                String method,
                String path,
                Map<String, String> query,
                @Nullable String contentType,
                byte[] body) {
            this(method, path, query, contentType, body, Map.of());
        }
    }

    /**
     * A response of the administration API.
     *
     * @param status the HTTP status code
     * @param body JSON, encoded as UTF-8
     */
    @SuppressWarnings("ArrayRecordComponent") // passed through, never compared
    record Response(int status, byte[] body) {}

    /**
     * One event of a resource that is being followed.
     *
     * @param response the response, whose body is a single line
     * @param id the position at which the next event starts. It equals the previous id if there is
     *     nothing new, and is null if the request was refused
     */
    record Event(Response response, @Nullable String id) {}

    /**
     * A condition that an operator must correct.
     *
     * @param name the kind of condition, such as {@code disk-full}; later versions may add kinds
     * @param message what is wrong and what to do
     */
    record Alarm(String name, String message) {}

    /**
     * The health of the broker.
     *
     * @param waitingFor a human-readable description of each component that is not ready
     * @param degraded a human-readable description of each condition that an operator must correct
     *     while the broker continues to serve
     * @param alarms the same conditions as {@code degraded}, each with the name of its kind
     * @param failedPlugins the ids of the failed plugins without which the broker cannot become
     *     ready
     */
    record Health(
            boolean live,
            boolean ready,
            List<String> waitingFor,
            List<String> degraded,
            List<Alarm> alarms,
            List<String> failedPlugins) {
        /** Creates a health report without named alarms or failed plugins. */
        public Health(boolean live, boolean ready, List<String> waitingFor, List<String> degraded) {
            this(live, ready, waitingFor, degraded, List.of(), List.of());
        }

        /** Creates the health report of a broker that is not degraded. */
        public Health(boolean live, boolean ready, List<String> waitingFor) {
            this(live, ready, waitingFor, List.of());
        }
    }
}
