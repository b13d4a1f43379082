// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.HostMetadata;
import io.mortise.protocol.amqp.host.Policies;
import io.mortise.protocol.amqp.host.Policy;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.management.Permissions.Permission;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.session.Limits.Subject;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker.Member;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The routes for {@code /vhosts}. A virtual host is a tenant of the broker. */
final class HostRoutes {
    private static final Executor HERE = Runnable::run;

    private static final String PROTECTED = "protected_from_deletion";

    /** The value that RabbitMQ exports if no default queue type is set. */
    private static final String UNDEFINED = "undefined";

    private final ManagementContext inside;
    private final VirtualHosts hosts;
    private final Permissions permissions;

    HostRoutes(ManagementContext inside) {
        this.inside = inside;
        this.hosts = inside.hosts();
        this.permissions = new Permissions(inside.access());
    }

    static void add(Routes routes, ManagementContext inside) {
        HostRoutes it = new HostRoutes(inside);
        routes.add("GET", "/vhosts", it::list);
        routes.add("GET", "/vhosts/{vhost}", it::show);
        routes.add("PUT", "/vhosts/{vhost}", it::put);
        routes.add("DELETE", "/vhosts/{vhost}", it::delete);
    }

    private Object list(Call call) {
        return Listing.of(call.query(), call.hosts(hosts).stream().map(this::row).toList());
    }

    private Object show(Call call) {
        return Listing.columns(call.query(), row(call.seenHost(hosts)));
    }

    private Map<String, @Nullable Object> row(TenantId tenant) {
        Map<String, @Nullable Object> row = about(hosts, tenant);
        Map<String, String> states = new TreeMap<>(Map.of(inside.nodeName(), "running"));
        for (Member other : inside.broker().otherMembers()) {
            states.put(
                    ManagementContext.nodeName(other.id()),
                    other.reachable() ? "running" : "nodedown");
        }
        row.put("cluster_state", states);
        row.put("tracing", false);
        row.putAll(Totals.messages(hosts, List.of(tenant)));
        return row;
    }

    /** Returns a virtual host in the format of definitions. */
    static Map<String, @Nullable Object> about(VirtualHosts hosts, TenantId tenant) {
        HostMetadata said = hosts.metadata(tenant);
        Map<String, @Nullable Object> metadata =
                ManagementJson.object("description", said.description(), "tags", said.tags());
        if (said.defaultQueueType() != null) {
            metadata.put("default_queue_type", said.defaultQueueType());
        }
        Map<String, @Nullable Object> about =
                ManagementJson.object("name", VirtualHosts.name(tenant));
        about.putAll(metadata);
        about.put("metadata", metadata);
        return about;
    }

    private Object put(Call call) {
        call.need(Tag.ADMINISTRATOR);
        TenantId tenant = tenant(call.variable("vhost"));
        return Answer.put(
                declare(call.caller(), tenant, metadata(hosts.metadata(tenant), call.body())));
    }

    /**
     * Returns the tenant of a virtual host name.
     *
     * @throws ApiException if the name is invalid
     */
    static TenantId tenant(String name) {
        TenantId tenant = VirtualHosts.tenant(name);
        if (tenant == null) {
            throw ApiException.badRequest(
                    "virtual host '"
                            + name
                            + "' has an invalid name: the name must have 1 to 64 characters, and"
                            + " each byte other than a-z, A-Z, 0-9, '.', '_' and '-' counts as"
                            + " three");
        }
        return tenant;
    }

    /**
     * Merges new metadata into the existing metadata. Values are read from the body or, as in
     * definitions, from its {@code metadata} object. Omitted values are unchanged.
     */
    static HostMetadata metadata(HostMetadata before, Fields body) {
        if (body.flag("tracing", false)) {
            throw ApiException.notServed("tracing");
        }
        Fields inner = new Fields(body.object("metadata"));
        if (inner.flag(PROTECTED, false) || body.flag(PROTECTED, false)) {
            throw ApiException.notServed("protection of virtual hosts from deletion");
        }
        String description = first(body, inner, "description");
        String type = first(body, inner, "default_queue_type");
        if (type == null) {
            type = body.optional("defaultqueuetype"); // the name in RabbitMQ 3.11
        }
        List<String> tags = body.words("tags");
        if (tags == null) {
            tags = inner.words("tags");
        }
        return new HostMetadata(
                description == null ? before.description() : description,
                tags == null ? before.tags() : tags,
                type == null
                        ? before.defaultQueueType()
                        : type.isEmpty() || type.equals(UNDEFINED) ? null : type);
    }

    private static @Nullable String first(Fields body, Fields metadata, String name) {
        String said = body.optional(name);
        return said == null ? metadata.optional(name) : said;
    }

    /**
     * Creates or updates a virtual host, and returns true if it is new. As in RabbitMQ, the user
     * who creates it gets all permissions in it.
     */
    boolean declare(Caller caller, TenantId tenant, HostMetadata metadata) {
        boolean there = hosts.exists(tenant);
        if (!there || !metadata.equals(hosts.metadata(tenant))) {
            caller.requireEntry(tenant);
            hosts.declare(tenant, metadata).toCompletableFuture().join();
        }
        if (!there && !caller.principal().anonymous() && !caller.principal().isBroker()) {
            permissions.put(tenant, new Permission(caller.name(), ".*", ".*", ".*"));
        }
        return !there;
    }

    private Object delete(Call call) {
        call.need(Tag.ADMINISTRATOR);
        TenantId tenant = call.seenHost(hosts);
        if (tenant.equals(TenantId.DEFAULT)) {
            throw ApiException.badRequest("the default virtual host '/' cannot be deleted");
        } else if (hosts.isIsolated(tenant)) {
            throw ApiException.badRequest(
                    "virtual host '%s' is an isolated tenant; delete it with 'mortise tenant delete'"
                            .formatted(VirtualHosts.name(tenant)));
        }
        hosts.runDeletion(tenant, () -> deleteWithContents(tenant));
        return Answer.NO_CONTENT;
    }

    /** Deletes the contents of a virtual host, and then the virtual host itself. */
    private void deleteWithContents(TenantId tenant) {
        closeConnections(VirtualHosts.name(tenant));
        for (Permission permission : permissions.all(tenant)) {
            permissions.remove(tenant, permission.user());
        }
        VirtualHost host = hosts.of(tenant);

        for (DeclaredQueue queue : QueueRoutes.all(host)) {
            await(host.delete(queue, false, false, HERE));
        }
        for (Policies.Kind kind : Policies.Kind.values()) {
            for (Policy policy : host.policies().list(kind)) {
                await(host.policies().delete(kind, policy.name(), HERE));
            }
        }
        for (Exchange exchange : host.table().exchanges()) {
            if (!exchange.name().startsWith("amq.")) {
                await(host.deleteExchange(exchange.name(), HERE));
            }
        }
        hosts.removeRemainingState(tenant);
        inside.broker().deleteTenantState(tenant);
        String name = VirtualHosts.name(tenant);
        inside.usage().limits().removeAll(Subject.VIRTUAL_HOST, name);
        for (Topic topic : inside.broker().topics().all(tenant)) {
            if (!topic.internal()) {
                await(inside.broker().topics().delete(topic.id()));
            }
        }
        try {
            hosts.forget(tenant);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(
                    "interrupted while deleting a virtual host; the broker is shutting down", e);
        }
    }

    private static void await(CompletionStage<?> stage) {
        stage.toCompletableFuture().join();
    }

    private void closeConnections(String name) {
        AmqpException why =
                new AmqpException(ReplyCode.CONNECTION_FORCED, "vhost '" + name + "' is deleted");
        new Clients(inside.loops())
                .gather(
                        (it, _) -> {
                            if (it.virtualHost().equals(name)) {
                                it.close(why);
                            }
                        });
    }
}
