// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.protocol.amqp.handler.Declarations;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.HostMetadata;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.RoutingTable;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * An in-memory model of a virtual host during an import. Each declaration is validated against the
 * existing objects and the earlier declarations.
 */
final class ImportedHost {
    private static final Logger LOG = LoggerFactory.getLogger(ImportedHost.class);

    private final TenantId tenant;
    private final @Nullable VirtualHost host;
    private final HostMetadata metadata;
    private final RoutingTable table = new RoutingTable();
    private final List<Declaration> declarations = new ArrayList<>();
    private final Set<String> queues = new HashSet<>();

    /**
     * A pending declaration.
     *
     * @param what the object as named in error texts
     */
    record Declaration(String what, Method method) {}

    /**
     * Creates the model from the current state.
     *
     * @param host the existing virtual host, or null if the import creates it
     */
    ImportedHost(TenantId tenant, @Nullable VirtualHost host, HostMetadata metadata) {
        this.tenant = tenant;
        this.host = host;
        this.metadata = metadata;
        if (host == null) {
            VirtualHost.SYSTEM_EXCHANGES.forEach(table::add);
        } else {
            host.table().exchanges().forEach(table::add);
            host.queues().forEach(queue -> addQueue(queue.name()));
        }
    }

    TenantId tenant() {
        return tenant;
    }

    String name() {
        return VirtualHosts.name(tenant);
    }

    /** Returns the pending declarations in dependency order. */
    List<Declaration> declarations() {
        return declarations;
    }

    /** Returns the number of queues after the import. */
    int queues() {
        return queues.size();
    }

    private void addQueue(String name) {
        if (queues.add(name)) {
            table.addQueue(name);
        }
    }

    private static boolean isNew(String kind, String name, boolean there) {
        if (!there && DefinitionRoutes.isSystem(name)) {
            LOG.warn(
                    "Skipping the import of {} '{}': its name is reserved for the broker",
                    kind,
                    name);
        }
        return !there && !DefinitionRoutes.isSystem(name);
    }

    void exchange(String what, String name, Fields fields) {
        if (isNew("exchange", name, table.exchange(name) != null)) {
            var method = ExchangeRoutes.declaration(name, fields);
            Exchange wanted = Declarations.exchange(method);
            Declarations.checkNew(wanted, name());
            table.add(wanted);
            declarations.add(new Declaration(what, method));
        }
    }

    void queue(String what, String name, Fields fields) {
        if (isNew("queue", name, hasQueue(name))) {
            var method = QueueRoutes.declaration(name, fields);
            DeclaredQueue.Request wanted =
                    new DeclaredQueue.Request(
                            name, method.durable(), method.autoDelete(), null, method.arguments());
            Declarations.checkNew(wanted.typed(metadata), name());
            addQueue(name);
            declarations.add(new Declaration(what, method));
        }
    }

    /**
     * Returns true if the queue exists. A recovered queue may not be registered yet, so it is
     * looked up.
     */
    private boolean hasQueue(String name) {
        return queues.contains(name) || host != null && host.queue(name) != null;
    }

    void binding(String what, Binding binding) {
        String to = binding.destination();
        if (binding.toQueue() && !hasQueue(to) && DefinitionRoutes.isSystem(to)) {
            return; // skipped together with its queue
        }
        if (binding.source().equals(Exchange.DEFAULT)) {
            throw new AmqpException(
                    ReplyCode.ACCESS_REFUSED, "operation not permitted on the default exchange");
        }
        DeclaredQueue queue = binding.toQueue() && host != null ? host.queue(to) : null;
        if (queue != null && queue.owner() != null) {
            throw new AmqpException(
                    ReplyCode.RESOURCE_LOCKED, "queue '" + to + "' is exclusive to a connection");
        }
        if (queue != null) {
            addQueue(to);
        }
        table.check(binding, name());
        declarations.add(new Declaration(what, BindingRoutes.binding(binding)));
    }
}
