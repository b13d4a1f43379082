// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.ExchangeBind;
import io.mortise.protocol.amqp.codec.method.ExchangeBindOk;
import io.mortise.protocol.amqp.codec.method.ExchangeDeclare;
import io.mortise.protocol.amqp.codec.method.ExchangeDeclareOk;
import io.mortise.protocol.amqp.codec.method.ExchangeDelete;
import io.mortise.protocol.amqp.codec.method.ExchangeDeleteOk;
import io.mortise.protocol.amqp.codec.method.ExchangeUnbind;
import io.mortise.protocol.amqp.codec.method.ExchangeUnbindOk;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.protocol.amqp.session.ClientConnection;

/**
 * Handles the methods of class exchange (AMQP 0-9-1, 1.6) and RabbitMQ's exchange-to-exchange
 * bindings.
 */
final class ExchangeHandler {

    private final Topology topology;

    ExchangeHandler(Topology topology) {
        this.topology = topology;
    }

    void onDeclare(ClientChannel channel, ExchangeDeclare method) {
        ClientConnection client = channel.connection();
        VirtualHost host = topology.host(client);
        String name = Names.strip(method.exchange());
        if (method.passive()) {
            Topology.checkNotDefault(name);
            find(host, name);
            declared(channel, method);
            return;
        }
        Exchange wanted = Declarations.exchange(method);
        Steps.then(
                channel,
                method,
                topology.declareExchange(client, wanted),
                _ -> declared(channel, method));
    }

    private static void declared(ClientChannel channel, ExchangeDeclare method) {
        if (!method.noWait()) {
            channel.send(new ExchangeDeclareOk());
        }
    }

    void onDelete(ClientChannel channel, ExchangeDelete method) {
        Steps.then(
                channel,
                method,
                topology.deleteExchange(
                        channel.connection(), Names.strip(method.exchange()), method.ifUnused()),
                _ -> {
                    if (!method.noWait()) {
                        channel.send(new ExchangeDeleteOk());
                    }
                });
    }

    void onBind(ClientChannel channel, ExchangeBind method) {
        ClientConnection client = channel.connection();
        Binding binding =
                new Binding(
                        Names.strip(method.source()),
                        false,
                        Names.strip(method.destination()),
                        method.routingKey(),
                        method.arguments());
        Steps.then(
                channel,
                method,
                topology.bind(client, binding),
                _ -> {
                    if (!method.noWait()) {
                        channel.send(new ExchangeBindOk());
                    }
                });
    }

    void onUnbind(ClientChannel channel, ExchangeUnbind method) {
        ClientConnection client = channel.connection();
        Binding binding =
                new Binding(
                        Names.strip(method.source()),
                        false,
                        Names.strip(method.destination()),
                        method.routingKey(),
                        method.arguments());

        Steps.then(
                channel,
                method,
                topology.unbind(client, binding),
                _ -> {
                    if (!method.noWait()) {
                        channel.send(new ExchangeUnbindOk());
                    }
                });
    }

    private static Exchange find(VirtualHost host, String name) {
        Exchange exchange = host.table().exchange(name);
        if (exchange == null) {
            throw new AmqpException(
                    ReplyCode.NOT_FOUND, "no " + Names.of("exchange", name, host.name()));
        }
        return exchange;
    }
}
