// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.config.Features;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.protocol.Audit;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Dispatches the administrative requests of a node to their handlers, and converts exceptions to
 * error responses. Thread-safe.
 *
 * <p>A node of every role has a router. On an {@link InactiveNode}, plugins reach only its
 * {@linkplain #nodeRoute node routes}. The command line also reaches its other routes, and what it
 * has no route for is forwarded.
 */
public final class AdminRouter implements Administration {
    private static final Logger LOG = LoggerFactory.getLogger(AdminRouter.class);
    static final String ROOT = "/api/v1";
    private static final int MAX_AT_ONCE = 64;

    /**
     * The limit for requests that need a share of {@link WorkingMemory}. They are counted
     * separately, so that they cannot crowd out other requests.
     */
    private static final int MAX_MEMORY_LIMITED_REQUESTS = 256;

    /**
     * The paths that can be followed as events. Their responses have a {@code next}, which the next
     * request passes as {@code from}.
     */
    private static final List<String> FOLLOWED =
            List.of(ROOT + "/messages", ROOT + "/statistics", ROOT + "/audit");

    private record Route(
            String method, String[] pattern, Right right, AdminHandler handler, boolean ofNode) {
        boolean matches(String path) {
            return match(pattern, path.split("/", -1)) != null;
        }
    }

    private final AdminServices services;
    private final AdminRole role;
    private final Scheduler scheduler;
    private final AdminLogins logins;
    private final RequestAudit audit;
    private final UndeclaredParameters undeclared;
    private final List<Route> routes = new CopyOnWriteArrayList<>();
    private final List<AdminResource> resources = new CopyOnWriteArrayList<>();
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicInteger takingTurns = new AtomicInteger();
    private final WorkingMemory memory = new WorkingMemory();
    private volatile Predicate<TenantId> tenantExists = _ -> true;

    /** Creates a router with the routes that need no more than its arguments. */
    public AdminRouter(AdminServices services, AdminRole role) {
        this.services = services;
        this.role = role;
        this.scheduler = services.scheduler();
        this.logins = services.logins();
        this.audit = services.audit();
        this.undeclared = new UndeclaredParameters(services.document());
        route("GET", "/health", Right.CHECKED_BY_HANDLER, call -> healthFor(call.rights()));
        if (role instanceof InactiveNode node) {
            logins.addRoutes(this, node);
            BackupRoutes.addRefusal(this, node);
        } else {
            route(
                    "GET",
                    "/openapi.json",
                    Right.CHECKED_BY_HANDLER,
                    _ -> services.document().read());
            logins.addRoutes(this);
            audit.addRoutes(this);
        }
    }

    /**
     * Adds a route that the active node answers for all nodes. On another node, it only keeps the
     * command line's request from being forwarded.
     *
     * @param pattern the path below {@code /api/v1}, in which {@code {name}} is a variable segment,
     *     as in {@code /topics/{name}}
     */
    public void route(String method, String pattern, Right right, AdminHandler handler) {
        routes.add(new Route(method, (ROOT + pattern).split("/", -1), right, handler, false));
    }

    /** Like {@link #route}, for a path that the addressed node answers itself for every caller. */
    public void nodeRoute(String method, String pattern, Right right, AdminHandler handler) {
        routes.add(new Route(method, (ROOT + pattern).split("/", -1), right, handler, true));
    }

    /** Returns the role of this node. */
    public AdminRole node() {
        return role;
    }

    /** Adds a resource that does its own routing. Resources take precedence over routes. */
    public Registration mount(AdminResource resource) {
        resources.add(resource);
        return () -> resources.remove(resource);
    }

    /** Returns all operations as method and pattern, such as {@code GET /api/v1/topics/{name}}. */
    public List<String> operations() {
        List<String> all = new ArrayList<>(List.of("POST " + AdminLogins.PATH));
        routes.forEach(route -> all.add(route.method + " " + String.join("/", route.pattern)));
        resources.forEach(resource -> all.addAll(resource.operations()));
        return all;
    }

    @Override
    public CompletionStage<Response> handle(Request request) {
        return handle(Caller.OWNER, request);
    }

    @Override
    public CompletionStage<Response> handle(Caller caller, Request request) {
        return isActive() || isNodeRoute(request.path())
                ? handleHere(caller, request)
                : CompletableFuture.completedFuture(notActive());
    }

    /** Handles a request of the control socket. Blocks. */
    public Response handleCommand(Request request) {
        if (role instanceof InactiveNode node && !hasRouteFor(request)) {
            try {
                return node.forward(request);
            } catch (RefusedException e) {
                return AdminJson.refused(e.refusal());
            }
        }
        return handleHere(Caller.OWNER, request).toCompletableFuture().join();
    }

    /** Handles a request that another node's {@link #handleCommand} has forwarded. */
    public CompletionStage<Response> handleForwarded(Request request) {
        return isNodeRoute(request.path())
                ? CompletableFuture.completedFuture(
                        refused(
                                Reason.UNSUPPORTED,
                                "the addressed node lacks the feature that serves "
                                        + request.path()))
                : handleHere(Caller.OWNER, request);
    }

    private boolean hasRouteFor(Request request) {
        return routes.stream()
                .anyMatch(
                        it ->
                                (it.ofNode || it.method.equals(request.method()))
                                        && it.matches(request.path()));
    }

    @Override
    public boolean isNodeRoute(String path) {
        return routes.stream().anyMatch(it -> it.ofNode && it.matches(path));
    }

    /** Returns true on a single node and on a cluster's active node. */
    public boolean isActive() {
        return !(role instanceof InactiveNode);
    }

    private static Response notActive() {
        return refused(Reason.NOT_READY, "only the active node answers this request");
    }

    private CompletionStage<Response> handleHere(Caller caller, Request request) {
        if (asksForHealth(request)) {
            // It never blocks, and must answer while other requests occupy every slot and thread.
            return CompletableFuture.completedFuture(AdminJson.ok(healthFor(rights(caller))));
        }
        CompletableFuture<Response> answer = new CompletableFuture<>();
        WorkingMemory.Share share = memory.shareOf(request);
        AtomicInteger count = share == null ? running : takingTurns;
        int limit = share == null ? MAX_AT_ONCE : MAX_MEMORY_LIMITED_REQUESTS;
        if (count.incrementAndGet() > limit) {
            count.decrementAndGet();
            answer.complete(
                    refused(
                            Reason.BUSY,
                            limit
                                    + " administrative requests are already running; try again"
                                    + " later"));
        } else {
            scheduler.execute(
                    () -> {
                        Response response;
                        try {
                            response = run(caller, request, share);
                        } finally {
                            count.decrementAndGet();
                        }
                        answer.complete(recorded(caller, request, response));
                    });
        }
        return answer;
    }

    private static boolean asksForHealth(Request request) {
        return request.method().equals("GET") && request.path().equals(ROOT + "/health");
    }

    @Override
    public List<String> ignoredParameters(Request request) {
        // The health has no parameters, and its response must not wait for the OpenAPI document.
        return asksForHealth(request)
                ? request.query().keySet().stream().sorted().toList()
                : undeclared.of(request);
    }

    @Override
    public CompletionStage<Response> logIn(byte[] body, InetSocketAddress remote) {
        if (!isActive()) {
            return CompletableFuture.completedFuture(notActive());
        }
        var request = new Request("POST", AdminLogins.PATH, Map.of(), null, body);
        try {
            return logins.logIn(request, remote)
                    .thenApplyAsync(
                            it -> recorded(it.caller(), request, it.response()),
                            scheduler::execute);
        } catch (RefusedException e) {
            return CompletableFuture.completedFuture(AdminJson.refused(e.refusal()));
        }
    }

    @Override
    public @Nullable Caller session(byte[] token, String host) {
        return isActive() ? logins.session(token, host) : null;
    }

    @Override
    public CompletionStage<Event> follow(Caller caller, Request request, @Nullable String after) {
        if (!request.method().equals("GET") || !FOLLOWED.contains(request.path())) {
            Response refusal =
                    refused(
                            Reason.UNSUPPORTED,
                            "events are available only for GET requests to " + FOLLOWED);
            return CompletableFuture.completedFuture(new Event(refusal, null));
        }
        Map<String, String> query = new HashMap<>(request.query());
        if (after != null) {
            query.remove("seconds"); // These two apply only to the first response.
            query.remove("before");
            query.put("from", after);
        }
        return handle(caller, new Request("GET", request.path(), query, null, request.body()))
                .thenApply(it -> new Event(it, AdminJson.member(it.body(), "next")));
    }

    /**
     * Writes a request to the audit log if it is of an audited kind. Blocks.
     *
     * @return the given response
     */
    public Response recorded(Caller caller, Request request, Response response) {
        try {
            audit.record(caller, request, response);
        } catch (RuntimeException e) {
            LOG.error(
                    "Cannot write the request {} {} to the audit log.",
                    request.method(),
                    request.path(),
                    e);
        }
        return response;
    }

    /** Returns the audit log, for changes that are not made through this router. */
    public Audit audit() {
        return audit.log().forPlugins(scheduler::execute);
    }

    /** Returns the service that authorizes the callers. */
    public BrokerSecurity security() {
        return services.security();
    }

    /** Sets the test by which refusals recognize a missing tenant. It may be slow. */
    void findTenantsWith(Predicate<TenantId> exists) {
        tenantExists = exists;
    }

    /** Returns the rights of a caller, for one request. */
    public CallerRights rights(Caller caller) {
        Map<TenantId, Boolean> checked = new ConcurrentHashMap<>();
        return new CallerRights(
                services.security(),
                caller,
                tenant -> checked.computeIfAbsent(tenant, tenantExists::test));
    }

    private Response run(Caller caller, Request request, WorkingMemory.@Nullable Share share) {
        if (share != null) {
            share.acquire();
        }
        try {
            return dispatch(
                    rights(caller), request, share == null ? Runnable::run : share::lendDuring);
        } catch (RefusedException e) {
            return AdminJson.refused(e.refusal());
        } catch (CompletionException e) {
            return e.getCause() instanceof RefusedException refused
                    ? AdminJson.refused(refused.refusal())
                    : bug(request, e);
        } catch (Exception e) {
            return bug(request, e);
        } finally {
            if (share != null) {
                share.release();
            }
        }
    }

    private static Response bug(Request request, Exception e) {
        LOG.error("The request {} {} failed.", request.method(), request.path(), e);
        return refused(Reason.INTERNAL_ERROR, "the request failed; see the broker's log");
    }

    private Response dispatch(CallerRights rights, Request request, Consumer<Runnable> idle)
            throws Exception {
        for (AdminResource resource : resources) {
            if (resource.owns(request.path())) {
                if (rights.isConfined()) {
                    rights.requireNotForeign(
                            new AdminCall(request, rights, Map.of(), idle).tenant());
                }
                undeclared.check(request);
                return resource.handle(rights, request);
            }
        }
        String[] path = request.path().split("/", -1);
        boolean known = false;
        for (Route route : routes) {
            Map<String, String> variables = match(route.pattern, path);
            if (variables != null && route.method.equals(request.method())) {
                AdminCall call = new AdminCall(request, rights, variables, idle);
                if (rights.isConfined()) {
                    rights.requireNotForeign(call.tenant());
                }
                route.right.check(call);
                undeclared.check(request);
                Object result = route.handler.handle(call);
                return result instanceof Response response ? response : AdminJson.ok(result);
            }
            known |= variables != null;
        }
        requireFeature(request.path());
        throw new RefusedException(
                Reason.UNKNOWN_RESOURCE,
                known
                        ? request.path() + " does not support " + request.method()
                        : "there is nothing at " + request.path());
    }

    /** Refuses a path that an absent feature would serve. */
    private static void requireFeature(String path) {
        Features features = Features.installed();
        String absent =
                path.startsWith(ROOT)
                        ? features.absentForRoute(path.substring(ROOT.length()))
                        : null;
        if (absent != null) {
            throw new RefusedException(Reason.UNSUPPORTED, features.absence(absent));
        }
    }

    /** Returns the variables of a path, or null if it does not match the pattern. */
    static @Nullable Map<String, String> match(String[] pattern, String[] path) {
        if (pattern.length != path.length) {
            return null;
        }
        Map<String, String> variables = new HashMap<>();
        for (int i = 0; i < path.length; i++) {
            if (pattern[i].startsWith("{")) {
                if (path[i].isEmpty()) {
                    return null;
                }
                variables.put(pattern[i].substring(1, pattern[i].length() - 1), decoded(path[i]));
            } else if (!pattern[i].equals(path[i])) {
                return null;
            }
        }
        return variables;
    }

    /**
     * Percent-decodes a path segment (RFC 3986, section 2.1) and keeps plus signs. Browsers remove
     * the segments {@code .} and {@code ..} however they are escaped, so {@code =.} and {@code =..}
     * stand for them.
     */
    private static String decoded(String segment) {
        if (segment.equals("=.") || segment.equals("=..")) {
            return segment.substring(1);
        }
        try {
            return segment.indexOf('%') < 0
                    ? segment
                    : URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException asItIs) {
            return segment;
        }
    }

    private static Response refused(Reason reason, String message) {
        return AdminJson.refused(new Refusal(reason, message));
    }

    @Override
    public boolean authorized(byte[] shown) {
        return logins.isAdminToken(shown);
    }

    @Override
    public boolean authorized(byte[] shown, Connection connection) {
        // No connection is relayed to a node that is not active.
        return authorized(shown)
                || (isActive() && AdminLogins.isRelayingNodesToken(shown, connection));
    }

    @Override
    public boolean isInSync() {
        return role.isInSync();
    }

    @Override
    public boolean awaitsFounder() {
        return role.awaitsFounder();
    }

    @Override
    public @Nullable String role() {
        return role.clusterRole();
    }

    @Override
    public Health health() {
        return role.health();
    }

    @Override
    public Health publicHealth() {
        return services.publicHealth().apply(health());
    }

    private Health healthFor(CallerRights rights) {
        boolean operator =
                rights.allow(
                        TenantId.DEFAULT,
                        Operation.DESCRIBE,
                        ResourceType.CLUSTER,
                        CallerRights.BROKER);
        return operator ? health() : publicHealth();
    }

    @Override
    public String metrics() {
        return services.metrics().get();
    }

    @Override
    public Response metrics(Caller caller) {
        Refusal refusal = rights(caller).onBroker(Operation.DESCRIBE);
        return refusal == null
                ? new Response(200, metrics().getBytes(StandardCharsets.UTF_8))
                : AdminJson.refused(refusal);
    }
}
