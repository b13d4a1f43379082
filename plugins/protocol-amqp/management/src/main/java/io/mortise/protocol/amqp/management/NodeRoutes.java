// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.routing.ExchangeType;
import io.mortise.protocol.amqp.session.ConsumerState;
import io.mortise.protocol.amqp.traffic.Traffic.Event;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker.Endpoint;
import io.mortise.spi.broker.Broker.Member;
import io.mortise.spi.broker.NodeResources;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The routes for {@code /overview} and {@code /nodes}, which describe this broker. */
final class NodeRoutes {
    /** RabbitMQ's rates mode that reports all rates except those between pairs of objects. */
    private static final String RATES_MODE = "basic";

    private static final List<String> PLUGINS =
            List.of(
                    "rabbitmq_consistent_hash_exchange",
                    "rabbitmq_delayed_message_exchange",
                    "rabbitmq_management",
                    "rabbitmq_prometheus",
                    "rabbitmq_random_exchange",
                    "rabbitmq_recent_history_exchange");

    /** RabbitMQ's names for the lifecycle events. */
    private static final Map<String, Event> CHURN =
            Map.of(
                    "connection_created", Event.CONNECTION_OPENED,
                    "connection_closed", Event.CONNECTION_CLOSED,
                    "channel_created", Event.CHANNEL_OPENED,
                    "channel_closed", Event.CHANNEL_CLOSED,
                    "queue_declared", Event.QUEUE_DECLARED,
                    "queue_created", Event.QUEUE_CREATED,
                    "queue_deleted", Event.QUEUE_DELETED);

    private final ManagementContext inside;
    private final VirtualHosts hosts;
    private final Rates rates;

    /** The rate keys by user. Users see different virtual hosts, so each has its own rates. */
    private final Map<Principal, Object> askers = new ConcurrentHashMap<>();

    private NodeRoutes(ManagementContext inside) {
        this.inside = inside;
        this.hosts = inside.hosts();
        this.rates = new Rates(inside.context().clock());
    }

    static void add(Routes routes, ManagementContext inside) {
        NodeRoutes nodes = new NodeRoutes(inside);
        routes.add("GET", "/overview", nodes::overview);
        routes.add("GET", "/version", _ -> ManagementContext.version());
        routes.add("GET", "/extensions", _ -> List.of());
        routes.add("GET", "/nodes", nodes::list);
        routes.add("GET", "/auth/attempts/{node}", nodes::logins);
        routes.add("GET", "/nodes/{name}", nodes::show);
        routes.add("GET", "/nodes/{name}/memory", nodes::showMemory);
    }

    private Object overview(Call call) {
        List<TenantId> seen = call.hosts(hosts);
        Map<String, @Nullable Object> overview =
                ManagementJson.object(
                        "management_version", ManagementContext.RABBITMQ,
                        "rabbitmq_version", ManagementContext.RABBITMQ,
                        "product_name", "Mortise",
                        "product_version", ManagementContext.version(),
                        "rates_mode", RATES_MODE,
                        "disable_stats", false,
                        "enable_queue_totals", false, // true would replace other statistics
                        "cluster_name", hosts.parameters().clusterName(),
                        "node", inside.nodeName(),
                        "exchange_types",
                                Arrays.stream(ExchangeType.values())
                                        .map(
                                                it ->
                                                        ManagementJson.object(
                                                                "name",
                                                                it.wireName(),
                                                                "enabled",
                                                                true))
                                        .toList(),
                        "erlang_version", ProcessFigures.platform(),
                        "erlang_full_version", ProcessFigures.platform(),
                        "statistics_db_event_queue", 0, // statistics are pulled, not queued
                        "message_stats",
                                rates.add(
                                        inside.traffic(),
                                        new LinkedHashMap<>(),
                                        MessageStats.all(inside.traffic())),
                        "churn_rates", churn(),
                        "queue_totals",
                                rates.add(
                                        askers.computeIfAbsent(
                                                call.caller().principal(), _ -> new Object()),
                                        new LinkedHashMap<>(),
                                        Totals.messages(hosts, seen)),
                        "object_totals", objects(call.caller(), seen));
        if (call.caller().isConfined()) {
            // These count all tenants together.
            overview.put("message_stats", Map.of());
            overview.remove("churn_rates");
        }
        if (call.caller().is(Tag.MONITORING)) {
            overview.put("listeners", listeners());
        }
        return Listing.columns(call.query(), overview);
    }

    private Object logins(Call call) {
        call.need(Tag.MONITORING);
        long taken = inside.traffic().of(Event.LOGGED_IN);
        long refused = inside.counters().refusedLogins().value();
        return List.of(
                ManagementJson.object(
                        "protocol",
                        "amqp091",
                        "auth_attempts",
                        taken + refused,
                        "auth_attempts_succeeded",
                        taken,
                        "auth_attempts_failed",
                        refused));
    }

    private Map<String, @Nullable Object> churn() {
        Map<String, Long> events = new LinkedHashMap<>();
        CHURN.forEach((name, event) -> events.put(name, inside.traffic().of(event)));
        return rates.add(CHURN, new LinkedHashMap<>(), events);
    }

    private Map<String, @Nullable Object> objects(Caller caller, List<TenantId> seen) {
        int[] clients = new int[3];
        List<int[]> counts =
                new Clients(inside.loops())
                        .gather(
                                (it, all) -> {
                                    if (caller.isConfined()
                                            && !seen.contains(it.principal().tenant())) {
                                        return;
                                    }
                                    int consumers =
                                            (int)
                                                    it.consumers().stream()
                                                            .filter(ConsumerState::isSubscribed)
                                                            .count();
                                    all.add(new int[] {1, it.channels().size(), consumers});
                                });
        for (int[] count : counts) {
            Arrays.setAll(clients, i -> clients[i] + count[i]);
        }
        int exchanges = 0;
        int queues = 0;
        for (TenantId tenant : seen) {
            VirtualHost host = hosts.of(tenant);
            exchanges += ExchangeRoutes.all(host).size();
            queues += QueueRoutes.all(host).size();
        }
        return ManagementJson.object(
                "connections", clients[0],
                "channels", clients[1],
                "consumers", clients[2],
                "exchanges", exchanges,
                "queues", queues);
    }

    private List<Object> listeners() {
        return inside.broker().self().endpoints().stream()
                .<Object>map(
                        it ->
                                ManagementJson.object(
                                        "node", inside.nodeName(),
                                        "protocol", protocol(it),
                                        "ip_address", it.host(),
                                        "port", it.port()))
                .toList();
    }

    /** RabbitMQ's name of a listener's protocol. */
    private String protocol(Endpoint endpoint) {
        String protocol = inside.broker().protocolOf(endpoint.listener());
        return switch (protocol) {
            case ManagementServer.LISTENER -> "http";
            case "amqp-prometheus" -> "http/prometheus";
            default -> protocol;
        };
    }

    private Object list(Call call) {
        call.need(Tag.MONITORING);
        return Listing.of(call.query(), rows());
    }

    private Object show(Call call) {
        Map<String, @Nullable Object> node = find(call);
        if (call.flag("memory")) {
            node.put("memory", memory(node));
        }
        return Listing.columns(call.query(), node);
    }

    private Object showMemory(Call call) {
        return ManagementJson.object("memory", memory(find(call)));
    }

    /** Returns the used heap as the runtime's total, or null for a node that is down. */
    private static @Nullable Object memory(Map<String, @Nullable Object> node) {
        Object used = node.get("mem_used");
        return used == null ? null : Map.of("total", Map.of("erlang", used));
    }

    private Map<String, @Nullable Object> find(Call call) {
        call.need(Tag.MONITORING);
        String name = inside.resolveNodeName(call.variable("name"));
        return rows().stream()
                .filter(it -> name.equals(it.get("name")))
                .findFirst()
                .orElseThrow(ApiException::notFound);
    }

    /** Returns a row for each node. This node is first, for scripts that read only one row. */
    private List<Map<String, @Nullable Object>> rows() {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        rows.add(ownRow());
        inside.broker().otherMembers().forEach(it -> rows.add(row(it)));
        return rows;
    }

    /** Describes a node without its clients. As in RabbitMQ, one that is down has no figures. */
    private Map<String, @Nullable Object> row(Member member) {
        Map<String, @Nullable Object> row =
                ManagementJson.object(
                        "name",
                        ManagementContext.nodeName(member.id()),
                        "type",
                        "disc",
                        "running",
                        member.reachable(),
                        "being_drained",
                        false);
        NodeResources node = member.resources();
        if (node == null) {
            return row;
        }
        long maxFiles = Math.min(node.maxFiles(), Integer.MAX_VALUE);
        row.putAll(
                ManagementJson.object(
                        "os_pid", Long.toString(node.processId()),
                        "uptime", node.uptimeMillis(),
                        "processors", node.processors(),
                        "run_queue", 0,
                        "mem_used", node.heapBytes(),
                        "mem_limit", node.maxHeapBytes(),
                        "mem_alarm", false, // only disk alarms are reported
                        "disk_free", ManagementContext.freeBytes(node),
                        "disk_free_limit", inside.settings().diskFreeLimitBytes(),
                        "disk_free_alarm", !inside.alarms(node.disks()).isEmpty(),
                        "fd_used", node.openFiles(),
                        "fd_total", maxFiles,
                        "sockets_used", 0,
                        "sockets_total", maxFiles,
                        "proc_used", node.threads(),
                        "proc_total", ProcessFigures.mostThreads(),
                        "rates_mode", RATES_MODE,
                        "enabled_plugins", plugins(),
                        "applications", List.of(),
                        "rabbitmq_version", ManagementContext.RABBITMQ,
                        "partitions", List.of()));
        CHURN.keySet().forEach(name -> row.put(name, 0));
        return row;
    }

    private Map<String, @Nullable Object> ownRow() {
        Map<String, @Nullable Object> row =
                row(new Member(inside.broker().self().id(), true, inside.resources()));
        row.put("run_queue", inside.waitingTasks());
        row.put("sockets_used", connections());
        row.put("gc_num", ProcessFigures.collections());
        row.put(
                "applications",
                List.of(
                        ManagementJson.object(
                                "name", "mortise",
                                "description", "Mortise",
                                "version", ManagementContext.version())));
        row.put("erlang_version", ProcessFigures.platform());
        CHURN.forEach((name, event) -> row.put(name, inside.traffic().of(event)));
        return row;
    }

    /** Returns the RabbitMQ plugins whose features Mortise provides. */
    private List<String> plugins() {
        List<String> plugins = new ArrayList<>(PLUGINS);
        if (inside.broker().self().endpoints().stream()
                .map(this::protocol)
                .anyMatch("mqtt"::equals)) {
            plugins.add("rabbitmq_mqtt");
        }
        return plugins;
    }

    private int connections() {
        return new Clients(inside.loops()).<Integer>gather((_, all) -> all.add(1)).size();
    }
}
