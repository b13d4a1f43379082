// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.RoutingTable;
import io.mortise.protocol.amqp.routing.RoutingTable.Removed;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.TransientDefinitions;
import io.mortise.spi.queue.Queues;

import org.jspecify.annotations.Nullable;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Copies the non-durable exchanges and bindings of a virtual host to the kernel, so that they
 * outlive this run of the plugin as its queues do. During an upgrade, each version also applies the
 * changes of the other. Thread-safe.
 *
 * <p>The kernel reports a change on the thread that makes it. A report under this object's lock is
 * therefore its own change, and is ignored. Reports do not take the lock, so the two versions
 * cannot deadlock.
 */
final class TransientTopology {
    private final TenantId tenant;
    private final String host;
    private final RoutingTable table;
    private final Queues queues;
    private final @Nullable TransientDefinitions store;

    /** Reported bindings whose source or destination was deleted while the plugin was stopped. */
    private final Queue<Binding> orphans = new ConcurrentLinkedQueue<>();

    TransientTopology(TenantId tenant, RoutingTable table, ProtocolContext context) {
        this.tenant = tenant;
        this.host = VirtualHosts.name(tenant);
        this.table = table;
        this.queues = context.queues();
        this.store = context.transientDefinitions();
    }

    /** Adds an exchange unless its name is taken, and returns the exchange with that name. */
    synchronized Exchange add(Exchange exchange) {
        Exchange existing = table.add(exchange);
        if (existing != null) {
            return existing;
        }
        put(StoredDefinition.name(tenant, exchange), StoredDefinition.text(exchange));
        return exchange;
    }

    synchronized void bind(Binding binding) {
        table.bind(binding, host);
        put(StoredDefinition.name(tenant, binding), "");
    }

    /** Removes the copies of what left the routing table, unless it was declared again since. */
    synchronized void forget(Removed removed) {
        removed.bindings().forEach(this::forget);
        for (Exchange exchange : removed.exchanges()) {
            Exchange current = table.exchange(exchange.name());
            if (current == null || current.durable()) {
                put(StoredDefinition.name(tenant, exchange), null);
            }
        }
    }

    private void forget(Binding binding) {
        if (!table.has(binding)) {
            put(StoredDefinition.name(tenant, binding), null);
        }
    }

    synchronized void forgetOrphans() {
        while (!orphans.isEmpty()) {
            forget(orphans.remove());
        }
    }

    private void put(String name, @Nullable String text) {
        if (store != null) {
            store.put(name, text);
        }
    }

    /** Applies the kernel's report of an exchange, which is null if it was deleted. */
    void reported(String name, @Nullable Exchange exchange) {
        if (Thread.holdsLock(this)) {
            return;
        }
        Exchange current = table.exchange(name);
        if (exchange != null) {
            table.add(
                    new Exchange(
                            name,
                            exchange.type(),
                            false,
                            exchange.autoDelete(),
                            exchange.internal(),
                            exchange.arguments()));
        } else if (current != null && !current.durable()) {
            table.removeExchange(name);
        }
    }

    /** Applies the kernel's report of a binding. */
    void reported(Binding binding, boolean present) {
        if (Thread.holdsLock(this)) {
            return;
        }
        if (!present) {
            table.unbind(binding);
        } else if (!restore(binding)) {
            orphans.add(binding);
        }
    }

    private boolean restore(Binding binding) {
        if (binding.toQueue()) {
            if (queues.find(tenant, DeclaredQueue.brokersName(binding.destination())) == null) {
                return false;
            }
            table.addQueue(binding.destination());
        }
        try {
            table.bind(binding, host);
            return true;
        } catch (AmqpException exchangeDeleted) {
            return false;
        }
    }
}
