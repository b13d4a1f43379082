// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.Policies.Kind;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.session.Limits.Subject;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The routes for {@code /definitions}, which export and import all declared objects as one
 * document.
 */
final class DefinitionRoutes {
    private final ManagementContext inside;
    private final VirtualHosts hosts;
    private final Permissions permissions;

    private DefinitionRoutes(ManagementContext inside) {
        this.inside = inside;
        this.hosts = inside.hosts();
        this.permissions = new Permissions(inside.access());
    }

    static void add(Routes routes, ManagementContext inside) {
        DefinitionRoutes definitions = new DefinitionRoutes(inside);
        routes.add("GET", "/definitions", definitions::export);
        routes.add("GET", "/definitions/{vhost}", definitions::exportHost);
        DefinitionImport definitionImport = new DefinitionImport(inside);
        routes.add("POST", "/definitions", definitionImport::all);
        routes.add("POST", "/definitions/{vhost}", definitionImport::host);
    }

    private Object export(Call call) {
        call.need(Tag.ADMINISTRATOR);
        Map<String, @Nullable Object> all = head();
        all.put("users", new Users(inside).all());
        List<TenantId> tenants = hosts.all();
        all.put("vhosts", tenants.stream().map(it -> HostRoutes.about(hosts, it)).toList());
        List<Object> rights = new ArrayList<>();
        List<Object> topicRights = new ArrayList<>();
        for (TenantId tenant : tenants) {
            permissions.all(tenant).forEach(it -> rights.add(it.json(tenant)));
            topicRights.addAll(TopicPermissionRoutes.all(hosts, tenant));
        }
        all.put("permissions", rights);
        all.put("topic_permissions", topicRights);
        all.put("global_parameters", GlobalParameterRoutes.exported(hosts.parameters()));
        all.putAll(declared(tenants, true));
        return all;
    }

    private Object exportHost(Call call) {
        call.need(Tag.ADMINISTRATOR);
        Map<String, @Nullable Object> all = head();
        TenantId tenant = call.seenHost(hosts);
        all.put("metadata", HostRoutes.about(hosts, tenant).get("metadata"));
        all.putAll(declared(List.of(tenant), false));
        return all;
    }

    private static Map<String, @Nullable Object> head() {
        return ManagementJson.object(
                "rabbit_version",
                ManagementContext.RABBITMQ,
                "rabbitmq_version",
                ManagementContext.RABBITMQ,
                "product_name",
                "Mortise",
                "product_version",
                ManagementContext.version());
    }

    /**
     * Exports the declared objects. Only durable ones are included, since others end at a restart.
     */
    private Map<String, @Nullable Object> declared(List<TenantId> tenants, boolean named) {
        List<Object> queues = new ArrayList<>();
        List<Object> exchanges = new ArrayList<>();
        List<Object> bindings = new ArrayList<>();
        List<Object> policies = new ArrayList<>();
        List<Object> parameters = new ArrayList<>();
        for (TenantId tenant : tenants) {
            VirtualHost host = hosts.of(tenant);
            String name = named ? VirtualHosts.name(tenant) : null;
            policies.addAll(PolicyRoutes.all(hosts, tenant, Kind.POLICY));
            PolicyRoutes.all(hosts, tenant, Kind.OPERATOR_POLICY)
                    .forEach(policy -> parameters.add(parameter(policy)));
            Map<String, Integer> limits =
                    inside.usage().limits().of(Subject.VIRTUAL_HOST, VirtualHosts.name(tenant));
            if (!limits.isEmpty()) {
                parameters.add(
                        ManagementJson.object(
                                "component",
                                DefinitionImport.LIMITS,
                                "vhost",
                                VirtualHosts.name(tenant),
                                "name",
                                "limits",
                                "value",
                                limits));
            }
            for (DeclaredQueue queue : QueueRoutes.all(host)) {
                if (queue.durable()) {
                    queues.add(queue(queue, name));
                }
            }
            for (Exchange exchange : ExchangeRoutes.all(host)) {
                if (exchange.durable() && !isSystem(exchange.name())) {
                    exchanges.add(exchange(exchange, name));
                }
            }
            for (Binding binding : BindingRoutes.declared(host)) {
                if (host.isDurable(binding)) {
                    bindings.add(binding(binding, name));
                }
            }
        }
        Map<String, @Nullable Object> declared =
                ManagementJson.object(
                        "parameters", parameters,
                        "policies", policies,
                        "queues", queues,
                        "exchanges", exchanges,
                        "bindings", bindings);
        List<String> omitted = tenants.stream().flatMap(this::omissions).toList();
        if (!omitted.isEmpty()) {
            declared.put("mortise_omitted", omitted);
        }
        return declared;
    }

    /** Names the restrictions that an import of the definitions would not restore. */
    private Stream<String> omissions(TenantId tenant) {
        return hosts.deadLetterRestrictions(tenant).stream()
                .map(it -> "vhost '%s': %s".formatted(VirtualHosts.name(tenant), it));
    }

    /** Converts an operator policy to a parameter, as which definitions store it. */
    private static Object parameter(Map<String, @Nullable Object> policy) {
        Map<String, @Nullable Object> value = new LinkedHashMap<>(policy);
        return ManagementJson.object(
                "component",
                DefinitionImport.OPERATOR_POLICY,
                "vhost",
                value.remove("vhost"),
                "name",
                value.remove("name"),
                "value",
                value);
    }

    static boolean isSystem(String name) {
        return name.isEmpty() || name.startsWith("amq.");
    }

    private static Object queue(DeclaredQueue it, @Nullable String host) {
        return in(
                host,
                ManagementJson.object(
                        "name", it.name(),
                        "durable", true,
                        "auto_delete", it.autoDelete(),
                        "arguments", Tables.json(it.arguments())));
    }

    private static Object exchange(Exchange it, @Nullable String host) {
        return in(
                host,
                ManagementJson.object(
                        "name", it.name(),
                        "type", it.type().wireName(),
                        "durable", true,
                        "auto_delete", it.autoDelete(),
                        "internal", it.internal(),
                        "arguments", Tables.json(it.arguments())));
    }

    private static Object binding(Binding it, @Nullable String host) {
        return in(
                host,
                ManagementJson.object(
                        "source", it.source(),
                        "destination", it.destination(),
                        "destination_type", it.toQueue() ? "queue" : "exchange",
                        "routing_key", it.routingKey(),
                        "arguments", Tables.json(it.arguments())));
    }

    private static Object in(@Nullable String host, Map<String, @Nullable Object> thing) {
        if (host != null) {
            thing.put("vhost", host);
        }
        return thing;
    }
}
