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
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.protocol.amqp.session.ClientConnection;

import java.util.concurrent.Executor;

/**
 * Handles the methods of class exchange (AMQP 0-9-1, 1.6) and RabbitMQ's exchange-to-exchange
 * bindings.
 */
final class ExchangeHandler {
    private static final String ALTERNATE = "alternate-exchange";

    private final VirtualHosts hosts;
    private final Access access;

    ExchangeHandler(VirtualHosts hosts, Access access) {
        this.hosts = hosts;
        this.access = access;
    }

    void onDeclare(ClientChannel channel, ExchangeDeclare method) {
        ClientConnection client = channel.connection();
        VirtualHost host = host(client);
        String name = Names.strip(method.exchange());
        if (method.passive()) {
            checkNotDefault(name);
            find(host, name);
            declared(channel, method);
            return;
        }
        Exchange wanted = Declarations.exchange(method);
        access.configureExchange(client, name);
        Exchange there = host.table().exchange(name);
        if (there != null) {
            checkSame(there, wanted, host);
            declared(channel, method);
            return;
        }
        Names.check("exchange", name);
        checkAlternate(client, wanted, host);
        Steps.then(
                channel,
                method,
                host.declare(wanted, loop(client)),
                exchange -> {
                    checkSame(exchange, wanted, host);
                    declared(channel, method);
                });
    }

    private static void declared(ClientChannel channel, ExchangeDeclare method) {
        if (!method.noWait()) {
            channel.send(new ExchangeDeclareOk());
        }
    }

    private static void checkSame(Exchange there, Exchange wanted, VirtualHost host) {
        Equivalence same = new Equivalence(Names.of("exchange", there.name(), host.name()));
        same.check("type", there.type().wireName(), wanted.type().wireName());
        same.check("durable", there.durable(), wanted.durable());
        same.check("auto_delete", there.autoDelete(), wanted.autoDelete());
        same.check("internal", there.internal(), wanted.internal());
        same.check(ALTERNATE, there.arguments(), wanted.arguments());
    }

    private void checkAlternate(ClientConnection client, Exchange wanted, VirtualHost host) {
        String alternate = Declarations.alternate(wanted, host.name());
        if (alternate != null) {
            access.readExchange(client, wanted.name());
            access.writeExchange(client, alternate);
        }
    }

    void onDelete(ClientChannel channel, ExchangeDelete method) {
        ClientConnection client = channel.connection();
        VirtualHost host = host(client);
        String name = Names.strip(method.exchange());
        checkNotDefault(name);
        if (name.startsWith("amq.")) {
            throw new AmqpException(
                    ReplyCode.ACCESS_REFUSED,
                    "deletion of system "
                            + Names.of("exchange", name, host.name())
                            + " not allowed");
        }
        access.configureExchange(client, name);
        if (method.ifUnused() && host.table().isUsed(name)) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    Names.of("exchange", name, host.name()) + " in use");
        }
        Steps.then(
                channel,
                method,
                host.deleteExchange(name, loop(client)),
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
        check(client, binding);
        HistoryReplay.bind(
                channel,
                method,
                host(client),
                binding,
                () -> {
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
        check(client, binding);
        Steps.then(
                channel,
                method,
                host(client).unbind(binding, loop(client)),
                _ -> {
                    if (!method.noWait()) {
                        channel.send(new ExchangeUnbindOk());
                    }
                });
    }

    private void check(ClientConnection client, Binding binding) {
        checkNotDefault(binding.source());
        checkNotDefault(binding.destination());
        access.writeExchange(client, binding.destination());
        access.readExchange(client, binding.source());
        access.readKey(client, host(client), binding);
    }

    private static Exchange find(VirtualHost host, String name) {
        Exchange exchange = host.table().exchange(name);
        if (exchange == null) {
            throw new AmqpException(
                    ReplyCode.NOT_FOUND, "no " + Names.of("exchange", name, host.name()));
        }
        return exchange;
    }

    static void checkNotDefault(String exchange) {
        if (exchange.equals(Exchange.DEFAULT)) {
            throw new AmqpException(
                    ReplyCode.ACCESS_REFUSED, "operation not permitted on the default exchange");
        }
    }

    private VirtualHost host(ClientConnection client) {
        return hosts.of(client.principal().tenant());
    }

    private static Executor loop(ClientConnection client) {
        return client.loop().executor();
    }
}
