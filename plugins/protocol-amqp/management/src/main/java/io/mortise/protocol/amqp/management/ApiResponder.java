// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.spi.protocol.Audit;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.QueryStringDecoder;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Serves the paths below {@code /api} to authenticated users. */
final class ApiResponder implements Responder {
    private static final String ROOT = "/api/";
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(10);
    private static final Set<String> PAGES = Set.of("/", "/index.html");
    private static final Pattern MESSAGES =
            Pattern.compile("/api/(exchanges/.*/publish|queues/.*/get)/?");

    private final ManagementContext inside;
    private final Logins logins;
    private final Audit audit;
    private @Nullable Routes routes;

    ApiResponder(ManagementContext inside) {
        this.inside = inside;
        this.logins = new Logins(inside);
        this.audit = inside.context().audit();
    }

    @Override
    public Action admit(Request request, InetSocketAddress remote, EventLoop loop) {
        QueryStringDecoder uri = new QueryStringDecoder(request.uri());
        // Clients whose base URL ends with a slash send two leading slashes.
        String path = uri.rawPath().replaceFirst("^/+", "/");
        if (request.method().equals("GET") && PAGES.contains(path)) {
            return _ ->
                    LandingPage.answer(
                            inside.context().broker(), request.headers().get(HttpHeaderNames.HOST));
        }
        if (!path.startsWith(ROOT)) {
            throw ApiException.notFound();
        }
        Caller caller =
                logins.login(request.headers().get(HttpHeaderNames.AUTHORIZATION), remote, loop);
        requireRecovery();
        return body -> answer(request, uri, path, caller, body);
    }

    /** Waits for queue recovery, because a list or export would otherwise silently omit queues. */
    private void requireRecovery() {
        try {
            if (inside.hosts().awaitRecovery(RECOVERY_TIMEOUT)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        throw new ApiException(
                503, "service_unavailable", "the broker is still recovering its queues");
    }

    private Answer answer(
            Request request, QueryStringDecoder uri, String path, Caller caller, byte[] body) {
        Map<String, String> query = new HashMap<>();
        uri.parameters().forEach((name, values) -> query.put(name, values.getFirst()));
        Routes.Found found = routes().find(request.method(), path.substring(ROOT.length()));
        var call =
                new Call(
                        caller,
                        found.variables(),
                        query,
                        request.headers().get("X-Reason"),
                        body,
                        request.relayNodeId());
        try {
            TenantPaths.check(call, path.substring(ROOT.length()));
            Object said = found.handler().answer(call);
            audit(caller, request.method(), path, true);
            return said instanceof Answer answer ? answer : Answer.ok(said);
        } catch (ApiException refused) {
            if (refused.status() == 401 || refused.status() == 403) {
                audit(caller, request.method(), path, false);
            }
            throw refused;
        }
    }

    /**
     * Audits a change without the body, which may hold passwords. Publish and get are not audited.
     */
    private void audit(Caller caller, String method, String path, boolean allowed) {
        boolean messages = method.equals("POST") && MESSAGES.matcher(path).matches();
        if (!method.equals("GET") && !method.equals("HEAD") && !messages) {
            var change =
                    new Audit.Change(
                            caller.principal(),
                            caller.host(),
                            "rabbitmq",
                            method,
                            path,
                            Map.of(),
                            allowed);
            audit.record(change).toCompletableFuture().join();
        }
    }

    /**
     * Returns the routes, built on first use because linking their many lambdas would slow startup.
     */
    private synchronized Routes routes() {
        if (routes == null) {
            routes = Api.routes(inside);
        }
        return routes;
    }
}
