// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.admin;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The broker's resources behind one door, in the manner of HTTP: a method, a path below {@code
 * /api/v1}, a JSON body. The kernel's control socket serves the same requests. Any thread; handlers
 * run on virtual threads.
 */
@ProviderType
public interface Administration {
    /** Answers a request of {@link Caller#OWNER}. */
    CompletionStage<Response> handle(Request request);

    /**
     * Answers a request as far as the rules let the caller; never fails: what is wrong is in the
     * response.
     */
    CompletionStage<Response> handle(Caller caller, Request request);

    /**
     * Whether this is the admin token, whose bearer is {@link Caller#OWNER}; compares in constant
     * time.
     */
    boolean authorized(byte[] token);

    /**
     * Answers {@code POST /api/v1/login}, the one request that has no caller yet; never fails.
     *
     * @param body with a user's name and password, or a one-time token
     */
    CompletionStage<Response> logIn(byte[] body, InetSocketAddress remote);

    /**
     * Whose session this token is of, which counts as its use; null if of none, or it has ended.
     * Does not block.
     *
     * @param host the peer's address
     */
    @Nullable Caller session(byte[] token, String host);

    /**
     * What is new in a resource that can be followed, such as the messages of a topic; never fails.
     *
     * @param after the {@link Event#id} of the event before; null for what the request itself asks
     */
    CompletionStage<Event> follow(Caller caller, Request request, @Nullable String after);

    /** Alive, and every started protocol ready: what a load balancer asks. */
    Health health();

    /**
     * Returns {@link #health} for callers who have not logged in. Its alarms name no topic,
     * directory or cause of a failure.
     */
    default Health publicHealth() {
        Health health = health();
        return new Health(health.live(), health.ready(), health.waitingFor());
    }

    /** Metrics in Prometheus' text format 0.0.4. */
    String metrics();

    /** The same for a caller: with status 200, or refused as {@link #handle} refuses. */
    Response metrics(Caller caller);

    /**
     * Who asks.
     *
     * @param principal as {@link io.mortise.spi.security.Security#authenticate} gave it
     * @param host the peer's address
     * @param session names the session in which it asks, and is no secret; null outside of one
     */
    record Caller(Principal principal, String host, @Nullable String session) {
        /** Whoever can read the data directory, and so its admin token: may do everything. */
        public static final Caller OWNER =
                new Caller(Principal.ofBroker(TenantId.DEFAULT), "localhost");

        /** One who shows a credential with each request. */
        public Caller(Principal principal, String host) {
            this(principal, host, null);
        }
    }

    /**
     * A request.
     *
     * @param method GET, POST, PUT, PATCH or DELETE
     * @param path without query, e.g. {@code /api/v1/topics/factory}; escapes (RFC 3986, section
     *     2.1) as they came
     * @param query decoded
     * @param contentType of the body, or null
     * @param body JSON, or the bytes of a bundle; empty if none
     * @param traceContext its headers {@code traceparent}, {@code tracestate} and {@code baggage},
     *     as far as it has them
     */
    @SuppressWarnings("ArrayRecordComponent") // handed through, never compared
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

        /** One that is part of no trace. */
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
     * A response.
     *
     * @param status as HTTP's
     * @param body JSON, UTF-8
     */
    @SuppressWarnings("ArrayRecordComponent") // handed through, never compared
    record Response(int status, byte[] body) {}

    /**
     * One answer of a resource that is followed.
     *
     * @param response its body is one line
     * @param id where the next goes on: the same as before if nothing is new, null if refused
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
     * How the broker is.
     *
     * @param waitingFor in plain words, per thing that is not ready
     * @param degraded in plain words, per thing that an operator must mend while the broker serves
     * @param alarms the same conditions as {@code degraded}, each with the name of its kind
     * @param failedPlugins the ids of the failed plugins without which the broker cannot become
     *     ready
     */
    record Health(
            boolean live,
            boolean ready,
            java.util.List<String> waitingFor,
            java.util.List<String> degraded,
            java.util.List<Alarm> alarms,
            java.util.List<String> failedPlugins) {
        /** For conditions that have no names. */
        public Health(
                boolean live,
                boolean ready,
                java.util.List<String> waitingFor,
                java.util.List<String> degraded) {
            this(live, ready, waitingFor, degraded, java.util.List.of(), java.util.List.of());
        }

        /** Of a broker where nothing is damaged. */
        public Health(boolean live, boolean ready, java.util.List<String> waitingFor) {
            this(live, ready, waitingFor, java.util.List.of());
        }
    }
}
