// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.codec.method.ExchangeDeclare;
import io.mortise.protocol.amqp.codec.method.ExchangeDelete;
import io.mortise.protocol.amqp.host.Policy;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeCounts;
import io.mortise.protocol.amqp.routing.ExchangeType;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The routes for {@code /exchanges}. */
final class ExchangeRoutes {
    /** The name of the default exchange in request paths. */
    private static final String DEFAULT = "amq.default";

    private final ManagementContext inside;
    private final VirtualHosts hosts;
    private final Rates rates;

    private ExchangeRoutes(ManagementContext inside) {
        this.inside = inside;
        this.hosts = inside.hosts();
        this.rates = new Rates(inside.context().clock());
    }

    static void add(Routes routes, ManagementContext inside) {
        ExchangeRoutes exchanges = new ExchangeRoutes(inside);
        routes.list("/exchanges", exchanges::list);
        routes.add("GET", "/exchanges/{vhost}/{name}", exchanges::show);
        routes.add("PUT", "/exchanges/{vhost}/{name}", exchanges::put);
        routes.add("DELETE", "/exchanges/{vhost}/{name}", exchanges::delete);
    }

    /** Returns the exchange name that a path variable refers to. */
    static String name(Call call, String variable) {
        String name = call.variable(variable);
        return name.equals(DEFAULT) ? Exchange.DEFAULT : name;
    }

    private Object list(Call call) {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (TenantId tenant : call.hosts(hosts)) {
            all(hosts.of(tenant)).forEach(it -> rows.add(row(it, tenant)));
        }
        return Listing.of(call.query(), rows);
    }

    /** The exchanges of a virtual host, in order of their names. */
    static List<Exchange> all(VirtualHost host) {
        List<Exchange> all = new ArrayList<>(host.table().exchanges());
        all.add(VirtualHost.DEFAULT_EXCHANGE);
        all.sort(Comparator.comparing(Exchange::name));
        return all;
    }

    private Map<String, @Nullable Object> row(Exchange exchange, TenantId tenant) {
        VirtualHost host = hosts.of(tenant);
        Map<String, @Nullable Object> row = about(exchange, tenant);
        Policy policy = host.policies().ofExchange(exchange.name()).policy();
        if (policy != null && !exchange.name().equals(Exchange.DEFAULT)) {
            row.put("policy", policy.name());
        }
        ExchangeCounts counts = host.table().counts(exchange.name());
        Map<String, Long> stats = new LinkedHashMap<>();
        stats.put("publish_in", counts.published());
        stats.put("publish_out", counts.routed());
        row.put("message_stats", rates.add(counts, new LinkedHashMap<>(), stats));
        return row;
    }

    private static Map<String, @Nullable Object> about(Exchange exchange, TenantId tenant) {
        return ManagementJson.object(
                "name", exchange.name(),
                "vhost", VirtualHosts.name(tenant),
                "type", exchange.type().wireName(),
                "durable", exchange.durable(),
                "auto_delete", exchange.autoDelete(),
                "internal", exchange.internal(),
                "arguments", Tables.json(exchange.arguments()),
                "user_who_performed_action", "rmq-internal");
    }

    private Object show(Call call) {
        TenantId tenant = call.seenHost(hosts);
        Exchange exchange = find(hosts.of(tenant), name(call, "name"));
        if (exchange == null) {
            throw ApiException.notFound();
        }
        return Listing.columns(call.query(), row(exchange, tenant));
    }

    static @Nullable Exchange find(VirtualHost host, String name) {
        return name.equals(Exchange.DEFAULT)
                ? VirtualHost.DEFAULT_EXCHANGE
                : host.table().exchange(name);
    }

    private Object put(Call call) {
        Principal actor = call.actor(hosts);
        String name = name(call, "name");
        boolean there = find(hosts.of(actor.tenant()), name) != null;
        try (InProcessClient client = inside.connect(call.caller(), actor)) {
            client.call(declaration(name, call.body()));
        }
        return Answer.put(!there);
    }

    /** Converts an exchange in a request or in definitions to exchange.declare. */
    static ExchangeDeclare declaration(String name, Fields body) {
        String type = body.optional("type");
        return new ExchangeDeclare(
                0,
                name,
                type == null ? ExchangeType.DIRECT.wireName() : type,
                false,
                body.flag("durable", false),
                body.flag("auto_delete", false),
                body.flag("internal", false),
                false,
                Tables.of(body.object("arguments")));
    }

    private Object delete(Call call) {
        Principal actor = call.actor(hosts);
        String name = name(call, "name");
        if (find(hosts.of(actor.tenant()), name) == null) {
            throw ApiException.notFound();
        }
        try (InProcessClient client = inside.connect(call.caller(), actor)) {
            client.call(new ExchangeDelete(0, name, call.flag("if-unused"), false));
        }
        return Answer.NO_CONTENT;
    }
}
