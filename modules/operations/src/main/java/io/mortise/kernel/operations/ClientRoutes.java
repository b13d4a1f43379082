// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.ListOrder;
import io.mortise.kernel.admin.Page;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.listener.Client;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.load.Load;
import io.mortise.kernel.load.LoadBoard;
import io.mortise.kernel.session.SessionContents;
import io.mortise.kernel.session.SessionDirectory;
import io.mortise.kernel.traffic.Rates;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.protocol.ConnectedClient.Activity;
import io.mortise.spi.protocol.ConnectedClient.Source;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** {@code /clients}: lists, describes and closes the client connections of all protocols. */
final class ClientRoutes {
    private final Listeners listeners;
    private final SessionDirectory sessions;
    private final LoadBoard load;

    private ClientRoutes(Listeners listeners, SessionDirectory sessions, LoadBoard load) {
        this.load = load;
        this.listeners = listeners;
        this.sessions = sessions;
    }

    /** Adds the routes. */
    static void add(
            AdminRouter router, Listeners listeners, SessionDirectory sessions, LoadBoard load) {
        var routes = new ClientRoutes(listeners, sessions, load);
        Right describe = Right.toDescribeTenant();
        router.route("GET", "/clients", describe, routes::list);
        router.route("GET", "/clients/{id}", describe, routes::details);
        router.route("GET", "/clients/{id}/history", describe, routes::history);
        router.route("DELETE", "/clients/{id}", Right.toEndClients(), routes::close);
    }

    private Object list(AdminCall call) {
        AdminCall.Query query = call.query("limit", "after", "search", "protocol", "sort");
        var order =
                new ListOrder<Client>(
                        query,
                        it -> rates(call, it),
                        Map.of(
                                "bytesIn",
                                it -> rates(call, it).bytesIn(),
                                "bytesOut",
                                it -> rates(call, it).bytesOut()));
        String protocol = query.text("protocol");
        Page<Client> page = Page.of(query);
        Set<String> holders = SessionRoutes.claimHolders(sessions, call, page);
        each(
                call,
                client -> {
                    boolean speaks =
                            protocol.isEmpty()
                                    || protocol.equalsIgnoreCase(
                                            RunningProtocols.name(client.plugin()));
                    if (speaks && (found(page, client) || holders.contains(client.name()))) {
                        page.offer(order.key(client, client.name() + "\0" + client.id()), client);
                    }
                });
        return page.answer("clients", it -> row(call, it));
    }

    private Rates rates(AdminCall call, Client client) {
        return load.rates(call.tenant(), Load.clientName(client.plugin(), client.address()));
    }

    /** Omits the samples of an earlier connection from the same port. */
    private Object history(AdminCall call) {
        Client client = client(call);
        return Map.of(
                "samples",
                load
                        .history(call.tenant(), Load.clientName(client.plugin(), client.address()))
                        .stream()
                        .filter(it -> it.time() >= client.sinceMillis())
                        .toList());
    }

    private static boolean found(Page<Client> page, Client client) {
        String user = user(client);
        return page.matches(client.name())
                || page.matches(client.address())
                || user != null && page.matches(user);
    }

    /**
     * Visits the clients of the request's tenant. Unauthenticated clients belong to the default
     * tenant.
     */
    private void each(AdminCall call, Consumer<Client> visitor) {
        TenantId tenant = call.tenant();
        listeners.eachClient(
                client -> {
                    Principal principal = client.principal();
                    if (tenant.equals(principal == null ? TenantId.DEFAULT : principal.tenant())) {
                        visitor.accept(client);
                    }
                });
    }

    private Client client(AdminCall call) {
        String id = call.variable("id");
        List<Client> found = new ArrayList<>();
        each(
                call,
                client -> {
                    if (client.id().equals(id)) {
                        found.add(client);
                    }
                });
        if (found.isEmpty()) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE, "no client with id '" + id + "' is connected");
        }
        return found.getFirst();
    }

    private Object details(AdminCall call) {
        Client client = client(call);
        Activity activity = client.control().activity().toCompletableFuture().join();
        SessionContents session =
                activity.session() == null
                        ? new SessionContents(List.of(), List.of(), null)
                        : sessions.contents(call.tenant(), activity.session());
        List<Source> subscriptions = new ArrayList<>(activity.subscriptions());
        session.subscriptions().forEach(it -> subscriptions.add(source(it)));
        Map<String, @Nullable Object> row = row(call, client);
        row.put("subscriptions", subscriptions);
        row.put("inFlight", activity.inFlight() + session.inFlight().size());
        row.put("will", SessionRoutes.will(call, session.will()));
        row.put("details", activity.details());
        return row;
    }

    private static Source source(Subscription subscription) {
        return new Source(
                subscription.filter().text(),
                "QoS "
                        + subscription.maximumQos()
                        + (subscription.exclusive() ? ", exclusive" : "")
                        + (subscription.noLocal() ? ", no local" : "")
                        + (subscription.retainAsPublished() ? ", retain as published" : ""));
    }

    private @Nullable Object close(AdminCall call) {
        client(call)
                .control()
                .close("an operator has closed the connection")
                .toCompletableFuture()
                .join();
        return null;
    }

    private static @Nullable String user(Client client) {
        Principal principal = client.principal();
        return principal == null || principal.anonymous() ? null : principal.name();
    }

    private Map<String, @Nullable Object> row(AdminCall call, Client client) {
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        row.put("id", client.id());
        row.put("name", client.name());
        row.put("protocol", RunningProtocols.name(client.plugin()));
        row.put("listener", client.listener());
        row.put("address", client.address());
        row.put("user", user(client));
        row.put("tls", client.encrypted());
        row.put("since", client.sinceMillis());
        row.put("rates", rates(call, client));
        if (client.control().brokerNode() != null) {
            row.put("node", client.control().brokerNode());
        }
        return row;
    }
}
