// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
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
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.protocol.amqp.session.ClientConnection;

import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/** Handles the methods of class queue (AMQP 0-9-1, 1.7). */
final class QueueHandler {
    private final VirtualHosts hosts;
    private final Topology topology;
    private final RandomGenerator random;

    QueueHandler(VirtualHosts hosts, Topology topology, RandomGenerator random) {
        this.hosts = hosts;
        this.topology = topology;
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
            declared(channel, method, Topology.find(client, host, expand(channel, name)));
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
        Steps.then(
                channel,
                method,
                topology.declareQueue(client, wanted, named),
                made -> {
                    if (made.created()) {
                        channel.declared(wanted.name());
                        answer(channel, method.noWait(), new QueueDeclareOk(wanted.name(), 0, 0));
                    } else {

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
            throw Topology.missing(host, name);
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
        Steps.then(
                channel,
                method,
                topology.bind(client, binding),
                _ -> answer(channel, method.noWait(), new QueueBindOk()));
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

        Steps.then(
                channel,
                method,
                topology.unbind(client, binding),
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

    // Purge and delete

    void onPurge(ClientChannel channel, QueuePurge method) {
        Steps.then(
                channel,
                method,
                topology.purge(channel.connection(), expand(channel, method.queue())),
                messages -> answer(channel, method.noWait(), new QueuePurgeOk(messages)));
    }

    void onDelete(ClientChannel channel, QueueDelete method) {
        String name = expand(channel, Names.strip(method.queue()));
        Steps.then(
                channel,
                method,
                topology.deleteQueue(
                        channel.connection(), name, method.ifUnused(), method.ifEmpty()),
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

    private VirtualHost host(ClientConnection client) {
        return hosts.of(client.principal().tenant());
    }

    private static Executor loop(ClientConnection client) {
        return client.loop().executor();
    }
}
