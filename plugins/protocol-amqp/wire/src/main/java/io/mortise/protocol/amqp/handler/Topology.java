// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.StreamArguments;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.session.AmqpConnection;
import io.mortise.protocol.amqp.traffic.Traffic.Event;
import io.mortise.spi.queue.QueueCounts;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Authorizes, validates and applies a client's changes of queues, exchanges and bindings. Methods
 * are called on the client's event loop. They throw an {@link AmqpException}, or fail their stage.
 */
public final class Topology {
    private static final String ALTERNATE = "alternate-exchange";

    private final VirtualHosts hosts;
    private final Access access;

    Topology(VirtualHosts hosts, Access access) {
        this.hosts = hosts;
        this.access = access;
    }

    // Queues

    /**
     * Creates a queue, or checks that the existing one is equivalent.
     *
     * @param named true if the client has chosen the name
     */
    public CompletionStage<VirtualHost.Declaration> declareQueue(
            AmqpConnection client, DeclaredQueue.Request wanted, boolean named) {
        VirtualHost host = host(client);
        access.configureQueue(client, wanted.name());
        client.loop().traffic().count(Event.QUEUE_DECLARED);
        DeclaredQueue there = named ? host.queue(wanted.name()) : null;
        if (there != null) {
            checkSame(there, wanted, client, host);
            return CompletableFuture.completedFuture(new VirtualHost.Declaration(there, false));
        }
        if (named) {
            Names.check("queue", wanted.name());
        }
        client.loop().usage().checkQueues(host.name(), () -> host.queues().size(), wanted.name());
        Declarations.checkArguments(wanted, host.name());
        return host.declare(wanted, access.deadLetterRoute(client, host, wanted), loop(client))
                .thenApply(
                        made -> {
                            if (!made.created()) {
                                checkSame(made.queue(), wanted, client, host);
                            } else if (wanted.owner() != null) {
                                // No other connection can receive what this user may not read.
                                made.queue()
                                        .queue()
                                        .dropUnreadable(access.readable(client, wanted.name()));
                            }
                            return made;
                        });
    }

    /** Drops the ready messages of a queue, and returns their number. */
    public CompletionStage<Long> purge(AmqpConnection client, String name) {
        access.readQueue(client, name);
        DeclaredQueue queue = find(client, host(client), name);
        StreamReading.refuse("queue.purge", queue, host(client));
        return queue.queue().purge(loop(client));
    }

    /** Deletes a queue if it exists, and returns the number of its ready messages. */
    public CompletionStage<Long> deleteQueue(
            AmqpConnection client, String name, boolean ifUnused, boolean ifEmpty) {
        VirtualHost host = host(client);
        access.configureQueue(client, name);
        DeclaredQueue queue = host.queue(name);
        if (queue == null) {
            return CompletableFuture.completedFuture(0L);
        }
        checkUse(queue, client, host);
        if (!ifUnused && !ifEmpty) {
            return host.delete(queue, false, false, loop(client));
        }
        return queue.queue()
                .counts(loop(client))
                .thenCompose(
                        counts -> {
                            checkDelete(
                                    ifUnused,
                                    ifEmpty,
                                    counts,
                                    Names.of("queue", name, host.name()));
                            return host.delete(queue, ifUnused, ifEmpty, loop(client));
                        })
                .exceptionallyCompose(VirtualHost::zeroIfDeleted);
    }

    private static void checkSame(
            DeclaredQueue there,
            DeclaredQueue.Request wanted,
            AmqpConnection client,
            VirtualHost host) {
        if (!Objects.equals(there.owner(), wanted.owner())) {
            throw locked(there.name(), host);
        }
        checkUse(there, client, host);
        String thing = Names.of("queue", there.name(), host.name());
        if (there.isStream() || StreamArguments.isStream(wanted.arguments())) {
            Equivalence same = new Equivalence(thing);
            same.check("durable", there.durable(), wanted.durable());
            StreamArguments.COMPARED.forEach(
                    name -> same.check(name, there.arguments(), wanted.arguments()));
        } else {
            QueueArguments.checkSame(there, wanted, thing);
        }
    }

    private static void checkDelete(
            boolean ifUnused, boolean ifEmpty, QueueCounts counts, String queue) {
        boolean used = ifUnused && counts.consumers() > 0;
        if (used || ifEmpty && counts.ready() > 0) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED, queue + (used ? " in use" : " not empty"));
        }
    }

    /**
     * Returns the queue with that name, or throws if it is missing or another connection owns it.
     */
    public static DeclaredQueue find(AmqpConnection client, VirtualHost host, String name) {
        DeclaredQueue queue = host.queue(name);
        if (queue == null) {
            throw missing(host, name);
        }
        checkUse(queue, client, host);
        return queue;
    }

    /** Returns the error for a queue that does not exist. */
    public static AmqpException missing(VirtualHost host, String name) {
        String queue = Names.of("queue", name, host.name());
        return host.ledHere(name)
                ? new AmqpException(ReplyCode.NOT_FOUND, "no " + queue)
                : host.notLedHere(name);
    }

    private static void checkUse(DeclaredQueue queue, AmqpConnection client, VirtualHost host) {
        if (queue.owner() != null && !queue.owner().equals(client)) {
            throw locked(queue.name(), host);
        }
    }

    private static AmqpException locked(String queue, VirtualHost host) {
        return new AmqpException(
                ReplyCode.RESOURCE_LOCKED,
                "cannot obtain exclusive access to locked "
                        + Names.of("queue", queue, host.name())
                        + ". It could be originally declared on another connection or the"
                        + " exclusive property value does not match that of the original"
                        + " declaration.");
    }

    // Bindings

    /** Adds a binding and, if it is new, replays the source's history to its destination. */
    public CompletionStage<Void> bind(AmqpConnection client, Binding binding) {
        checkBinding(client, binding);
        VirtualHost host = host(client);
        boolean known = host.table().has(binding);
        if (!known) {
            access.feed(client, host, binding);
        }
        return host.bind(binding, loop(client))
                .thenComposeAsync(
                        _ ->
                                known
                                                || !client.isOpen()
                                                || host.histories().isEmpty(binding.source())
                                        ? CompletableFuture.completedFuture(null)
                                        : HistoryReplay.replay(client.publisher(), host, binding),
                        loop(client));
    }

    /** Removes a binding if it exists. */
    public CompletionStage<Void> unbind(AmqpConnection client, Binding binding) {
        checkBinding(client, binding);
        return host(client).unbind(binding, loop(client));
    }

    /** Checks that the client may add or remove a binding. */
    public void checkBinding(AmqpConnection client, Binding binding) {
        checkNotDefault(binding.source());
        if (binding.toQueue()) {
            access.writeQueue(client, binding.destination());
        } else {
            checkNotDefault(binding.destination());
            access.writeExchange(client, binding.destination());
        }
        access.readExchange(client, binding.source());
        VirtualHost host = host(client);
        access.readKey(client, host, binding);
        DeclaredQueue queue = binding.toQueue() ? host.queue(binding.destination()) : null;
        if (queue != null) {
            checkUse(queue, client, host);
        }
    }

    // Exchanges

    /** Creates an exchange, or checks that the existing one is equivalent. */
    public CompletionStage<Void> declareExchange(AmqpConnection client, Exchange wanted) {
        VirtualHost host = host(client);
        access.configureExchange(client, wanted.name());
        Exchange there = host.table().exchange(wanted.name());
        if (there != null) {
            checkSame(there, wanted, host);
            return CompletableFuture.completedFuture(null);
        }
        Names.check("exchange", wanted.name());
        checkAlternate(client, wanted, host);
        return host.declare(wanted, loop(client)).thenAccept(it -> checkSame(it, wanted, host));
    }

    /** Deletes an exchange if it exists. */
    public CompletionStage<Void> deleteExchange(
            AmqpConnection client, String name, boolean ifUnused) {
        VirtualHost host = host(client);
        checkNotDefault(name);
        if (name.startsWith("amq.")) {
            throw new AmqpException(
                    ReplyCode.ACCESS_REFUSED,
                    "deletion of system "
                            + Names.of("exchange", name, host.name())
                            + " not allowed");
        }
        access.configureExchange(client, name);
        if (ifUnused && host.table().isUsed(name)) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    Names.of("exchange", name, host.name()) + " in use");
        }
        return host.deleteExchange(name, loop(client));
    }

    private static void checkSame(Exchange there, Exchange wanted, VirtualHost host) {
        Equivalence same = new Equivalence(Names.of("exchange", there.name(), host.name()));
        same.check("type", there.type().wireName(), wanted.type().wireName());
        same.check("durable", there.durable(), wanted.durable());
        same.check("auto_delete", there.autoDelete(), wanted.autoDelete());
        same.check("internal", there.internal(), wanted.internal());
        same.check(ALTERNATE, there.arguments(), wanted.arguments());
    }

    private void checkAlternate(AmqpConnection client, Exchange wanted, VirtualHost host) {
        String alternate = Declarations.alternate(wanted, host.name());
        if (alternate != null) {
            access.readExchange(client, wanted.name());
            access.writeExchange(client, alternate);
        }
    }

    static void checkNotDefault(String exchange) {
        if (exchange.equals(Exchange.DEFAULT)) {
            throw new AmqpException(
                    ReplyCode.ACCESS_REFUSED, "operation not permitted on the default exchange");
        }
    }

    VirtualHost host(AmqpConnection client) {
        return hosts.of(client.principal().tenant());
    }

    private static Executor loop(AmqpConnection client) {
        return client.loop().executor();
    }
}
