// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.protocol.amqp.codec.method.QueueBind;
import io.mortise.protocol.amqp.codec.method.QueueBindOk;
import io.mortise.protocol.amqp.codec.method.QueueDeclare;
import io.mortise.protocol.amqp.codec.method.QueueDeclareOk;
import io.mortise.protocol.amqp.codec.method.QueueDelete;
import io.mortise.protocol.amqp.codec.method.QueueDeleteOk;
import io.mortise.protocol.amqp.codec.method.QueuePurge;
import io.mortise.protocol.amqp.codec.method.QueuePurgeOk;
import io.mortise.protocol.amqp.codec.method.QueueUnbind;
import io.mortise.protocol.amqp.codec.method.QueueUnbindOk;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.StreamArguments;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.protocol.amqp.session.ClientConnection;
import io.mortise.protocol.amqp.traffic.Traffic.Event;
import io.mortise.spi.queue.QueueCounts;

import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/** Handles the methods of class queue (AMQP 0-9-1, 1.7). */
final class QueueHandler {
    private final VirtualHosts hosts;
    private final Access access;
    private final RandomGenerator random;

    QueueHandler(VirtualHosts hosts, Access access, RandomGenerator random) {
        this.hosts = hosts;
        this.access = access;
        this.random = random;
    }

    // Declare

    void onDeclare(ClientChannel channel, QueueDeclare method) {
        ClientConnection client = channel.connection();
        VirtualHost host = host(client);
        String name = Names.strip(method.queue());
        if (name.startsWith(ReplyQueues.NAME)) {
            onDeclareReply(channel, method, host, name);
            return;
        } else if (method.passive()) {
            declared(channel, method, find(client, host, expand(channel, name)));
            return;
        }
        boolean named = !name.isEmpty();
        DeclaredQueue.Request wanted =
                host.typed(
                        new DeclaredQueue.Request(
                                named ? name : Names.random("amq.gen", random),
                                method.durable(),
                                method.autoDelete(),
                                method.exclusive() ? client : null,
                                method.arguments()));
        access.configureQueue(client, wanted.name());
        client.loop().traffic().count(Event.QUEUE_DECLARED);
        DeclaredQueue there = named ? host.queue(name) : null;
        if (there != null) {
            checkSame(there, wanted, client, host);
            declared(channel, method, there);
            return;
        }
        if (named) {
            Names.check("queue", name);
        }
        client.loop().usage().checkQueues(host.name(), () -> host.queues().size(), wanted.name());
        Declarations.checkArguments(wanted, host.name());
        FieldValue exchange = wanted.arguments().get("x-dead-letter-exchange");
        if (exchange != null) {
            access.readQueue(client, wanted.name());
            access.writeExchange(client, String.valueOf(exchange.value()));
            access.deadLetterTo(client, String.valueOf(exchange.value()));
        }
        Steps.then(
                channel,
                method,
                host.declare(wanted, loop(client)),
                made -> {
                    if (made.created()) {
                        channel.declared(wanted.name());
                        answer(channel, method.noWait(), new QueueDeclareOk(wanted.name(), 0, 0));
                    } else {
                        checkSame(made.queue(), wanted, client, host);
                        declared(channel, method, made.queue());
                    }
                });
    }

    /**
     * Handles the declaration of a reply queue. A requester uses it to test for direct reply-to
     * support, and a responder to test whether the requester is still waiting.
     */
    private static void onDeclareReply(
            ClientChannel channel, QueueDeclare method, VirtualHost host, String name) {
        if (!name.equals(ReplyQueues.NAME) && host.queue(name) == null) {
            throw missing(host, name);
        }
        answer(channel, method.noWait(), new QueueDeclareOk(name, 0, 1));
    }

    private void declared(ClientChannel channel, QueueDeclare method, DeclaredQueue queue) {
        channel.declared(queue.name());
        queue.used();
        if (method.noWait()) {
            return;
        }
        Steps.then(
                channel,
                method,
                queue.queue().counts(loop(channel.connection())),
                counts ->
                        channel.send(
                                new QueueDeclareOk(
                                        queue.name(),
                                        queue.isStream()
                                                ? host(channel.connection()).streams().size(queue)
                                                : counts.ready(),
                                        counts.consumers())));
    }

    private static void checkSame(
            DeclaredQueue there,
            DeclaredQueue.Request wanted,
            ClientConnection client,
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

    // Bindings

    void onBind(ClientChannel channel, QueueBind method) {
        ClientConnection client = channel.connection();
        Binding binding =
                binding(
                        channel,
                        method.queue(),
                        method.exchange(),
                        method.routingKey(),
                        method.arguments());
        checkBinding(client, binding);
        DeclaredQueue queue = host(client).queue(binding.destination());
        if (queue != null && !host(client).table().has(binding)) {
            access.feed(client, binding, queue);
        }
        HistoryReplay.bind(
                channel,
                method,
                host(client),
                binding,
                () -> answer(channel, method.noWait(), new QueueBindOk()));
    }

    void onUnbind(ClientChannel channel, QueueUnbind method) {
        ClientConnection client = channel.connection();
        Binding binding =
                binding(
                        channel,
                        method.queue(),
                        method.exchange(),
                        method.routingKey(),
                        method.arguments());
        checkBinding(client, binding);
        Steps.then(
                channel,
                method,
                host(client).unbind(binding, loop(client)),
                _ -> channel.send(new QueueUnbindOk()));
    }

    /**
     * Creates a binding. An empty queue name means the channel's last declared queue; an empty key
     * then means that queue's name.
     */
    private static Binding binding(
            ClientChannel channel,
            String queue,
            String exchange,
            String routingKey,
            FieldTable arguments) {
        String name = expand(channel, Names.strip(queue));
        String key = queue.isEmpty() && routingKey.isEmpty() ? name : routingKey;
        return new Binding(Names.strip(exchange), true, name, key, arguments);
    }

    private void checkBinding(ClientConnection client, Binding binding) {
        ExchangeHandler.checkNotDefault(binding.source());
        access.writeQueue(client, binding.destination());
        access.readExchange(client, binding.source());
        VirtualHost host = host(client);
        access.readKey(client, host, binding);
        DeclaredQueue queue = host.queue(binding.destination());
        if (queue != null) {
            checkUse(queue, client, host);
        }
    }

    // Purge and delete

    void onPurge(ClientChannel channel, QueuePurge method) {
        ClientConnection client = channel.connection();
        String name = expand(channel, method.queue());
        access.readQueue(client, name);
        DeclaredQueue queue = find(client, host(client), name);
        StreamReading.refuse("queue.purge", queue, host(client));
        Steps.then(
                channel,
                method,
                queue.queue().purge(loop(client)),
                messages -> answer(channel, method.noWait(), new QueuePurgeOk(messages)));
    }

    void onDelete(ClientChannel channel, QueueDelete method) {
        ClientConnection client = channel.connection();
        VirtualHost host = host(client);
        String name = expand(channel, Names.strip(method.queue()));
        access.configureQueue(client, name);
        DeclaredQueue queue = host.queue(name);
        if (queue == null) {
            answer(channel, method.noWait(), new QueueDeleteOk(0));
            return;
        }
        checkUse(queue, client, host);
        if (!method.ifUnused() && !method.ifEmpty()) {
            delete(channel, method, host, queue);
            return;
        }
        Steps.then(
                channel,
                method,
                queue.queue().counts(loop(client)),
                counts -> {
                    checkDelete(method, counts, Names.of("queue", name, host.name()));
                    delete(channel, method, host, queue);
                });
    }

    private static void checkDelete(QueueDelete method, QueueCounts counts, String queue) {
        boolean used = method.ifUnused() && counts.consumers() > 0;
        if (used || method.ifEmpty() && counts.ready() > 0) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED, queue + (used ? " in use" : " not empty"));
        }
    }

    private static void delete(
            ClientChannel channel, QueueDelete method, VirtualHost host, DeclaredQueue queue) {
        Steps.then(
                channel,
                method,
                host.delete(queue, method.ifUnused(), method.ifEmpty(), loop(channel.connection())),
                messages -> answer(channel, method.noWait(), new QueueDeleteOk(messages)));
    }

    private static void answer(ClientChannel channel, boolean noWait, Method answer) {
        if (!noWait) {
            channel.send(answer);
        }
    }

    /** Returns the queue name, or the channel's last declared queue if the name is empty. */
    static String expand(ClientChannel channel, String name) {
        if (!name.isEmpty()) {
            return name;
        } else if (channel.lastQueue().isEmpty()) {
            throw new AmqpException(ReplyCode.NOT_FOUND, "no previously declared queue");
        }
        return channel.lastQueue();
    }

    /**
     * Returns the queue with that name, or throws if it is missing or another connection owns it.
     */
    static DeclaredQueue find(ClientConnection client, VirtualHost host, String name) {
        DeclaredQueue queue = host.queue(name);
        if (queue == null) {
            throw missing(host, name);
        }
        checkUse(queue, client, host);
        return queue;
    }

    private static AmqpException missing(VirtualHost host, String name) {
        String queue = Names.of("queue", name, host.name());
        return host.ledHere(name)
                ? new AmqpException(ReplyCode.NOT_FOUND, "no " + queue)
                : host.notLedHere(name);
    }

    private static void checkUse(DeclaredQueue queue, ClientConnection client, VirtualHost host) {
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

    private VirtualHost host(ClientConnection client) {
        return hosts.of(client.principal().tenant());
    }

    private static Executor loop(ClientConnection client) {
        return client.loop().executor();
    }
}
