// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.method.QueueDeclare;
import io.mortise.protocol.amqp.codec.method.QueueDelete;
import io.mortise.protocol.amqp.codec.method.QueuePurge;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The routes for {@code /queues}. */
public final class QueueRoutes {
    private static final String REPLIES = "amq.rabbitmq.reply-to";

    private final ManagementContext inside;
    private final VirtualHosts hosts;
    private final QueueRows rows;
    private final ConsumerRows consumers;

    private QueueRoutes(ManagementContext inside) {
        this.inside = inside;
        this.consumers = new ConsumerRows(inside);
        this.hosts = inside.hosts();
        this.rows = new QueueRows(inside);
    }

    static void add(Routes routes, ManagementContext inside) {
        QueueRoutes queues = new QueueRoutes(inside);
        routes.add("GET", "/queues/detailed", queues::list);
        routes.list("/queues", queues::list);
        routes.add("GET", "/queues/{vhost}/{name}", queues::show);
        routes.add("PUT", "/queues/{vhost}/{name}", queues::put);
        routes.add("DELETE", "/queues/{vhost}/{name}", queues::delete);
        routes.add("DELETE", "/queues/{vhost}/{name}/contents", queues::purge);
    }

    private Object list(Call call) {
        List<CompletableFuture<@Nullable Supplier<Map<String, @Nullable Object>>>> all =
                new ArrayList<>();
        for (TenantId tenant : call.hosts(hosts)) {
            all(hosts.of(tenant)).forEach(queue -> all.add(rows.of(queue, tenant)));
        }
        // Request the counts of all queues before waiting for the first.
        return Listing.of(
                call.query(),
                all.stream().map(CompletableFuture::join).filter(Objects::nonNull).toList(),
                Supplier::get);
    }

    /** Returns the queues sorted by name, without direct reply-to queues. */
    public static List<DeclaredQueue> all(VirtualHost host) {
        return host.queues().stream()
                .filter(queue -> !queue.name().startsWith(REPLIES))
                .sorted(Comparator.comparing(DeclaredQueue::name))
                .toList();
    }

    private Object show(Call call) {
        TenantId tenant = call.seenHost(hosts);
        DeclaredQueue queue = find(tenant, call.variable("name"));
        Supplier<Map<String, @Nullable Object>> found = rows.of(queue, tenant).join();
        if (found == null) {
            throw ApiException.notFound();
        }
        Map<String, @Nullable Object> row = found.get();
        consumers.addTo(row);
        return Listing.columns(call.query(), row);
    }

    private DeclaredQueue find(TenantId tenant, String name) {
        DeclaredQueue queue = hosts.of(tenant).queue(name);
        if (queue == null) {
            throw ApiException.notFound();
        }
        return queue;
    }

    private Object put(Call call) {
        Principal actor = call.actor(hosts);
        String name = call.variable("name");
        boolean there = hosts.of(actor.tenant()).queue(name) != null;
        try (InProcessClient client = inside.connect(call.caller(), actor)) {
            client.call(declaration(name, call.body()));
        }
        return Answer.put(!there);
    }

    /** Converts a queue in a request or in definitions to queue.declare. */
    static QueueDeclare declaration(String name, Fields body) {
        FieldTable arguments = Tables.of(body.object("arguments"));
        return new QueueDeclare(
                0,
                name,
                false,
                body.flag("durable", false),
                false,
                body.flag("auto_delete", false),
                false,
                arguments);
    }

    private Object delete(Call call) {
        Principal actor = call.actor(hosts);
        String name = find(actor.tenant(), call.variable("name")).name();
        try (InProcessClient client = inside.connect(call.caller(), actor)) {
            client.call(
                    new QueueDelete(0, name, call.flag("if-unused"), call.flag("if-empty"), false));
        }
        return Answer.NO_CONTENT;
    }

    private Object purge(Call call) {
        Principal actor = call.actor(hosts);
        String name = find(actor.tenant(), call.variable("name")).name();
        try (InProcessClient client = inside.connect(call.caller(), actor)) {
            client.call(new QueuePurge(0, name, false));
        }
        return Answer.NO_CONTENT;
    }
}
