// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.ReplyAddresses;
import io.mortise.protocol.amqp.host.Targets;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.mapping.RoutingKeys;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.session.AmqpConnection;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Publisher;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.Executor;

/**
 * Authorizes, routes and stores the messages of clients of both versions. Confined to one event
 * loop.
 */
public final class Router {
    private static final int REMEMBERED = 4096;

    private final @Nullable Known[] known = new @Nullable Known[REMEMBERED];

    /**
     * A cached route for one exchange and key, valid until the routing table or the rules change.
     */
    private record Known(
            Principal principal,
            String host,
            String exchange,
            String routingKey,
            long tableVersion,
            long rulesVersion,
            Targets targets) {}

    private final VirtualHosts hosts;
    private final Access access;
    private final Clock clock;

    Router(VirtualHosts hosts, Access access, Clock clock) {
        this.hosts = hosts;
        this.access = access;
        this.clock = clock;
    }

    /**
     * Authorizes and routes a message.
     *
     * @param givenKeys the routing keys, or null to add those of the headers CC and BCC to {@code
     *     key}
     */
    public Targets targets(
            AmqpConnection client,
            String exchangeName,
            String key,
            @Nullable RoutingKeys givenKeys,
            BasicProperties properties) {
        VirtualHost host = hosts.of(client.principal().tenant());
        long table = host.table().version();
        long rules = access.version();
        access.entrance(client);
        RoutingKeys named =
                givenKeys == null && properties.has(Property.HEADERS)
                        ? RoutingKeys.of(key, properties.headers())
                        : givenKeys;
        boolean hasOneKey = named == null || named.all().equals(List.of(key));
        int slot = slot(exchangeName, key);
        Known found = known[slot];
        if (found != null
                && found.tableVersion == table
                && found.rulesVersion == rules
                && found.exchange.equals(exchangeName)
                && found.routingKey.equals(key)
                && found.principal.equals(client.principal())
                && found.host.equals(client.host())
                && hasOneKey) {
            return found.targets;
        }
        Exchange exchange = exchange(client, exchangeName);
        RoutingKeys keys = named == null ? RoutingKeys.of(key, FieldTable.EMPTY) : named;
        access.writeKeys(client, host, exchange, keys.all());
        Targets targets = Targets.find(host, exchange, keys, properties);
        if (targets.copiesOfTopic()) {
            access.writeTopics(client, keys.all(), targets.chosen());
        }
        if (hasOneKey && host.table().isDecidedByKey(exchangeName)) {
            known[slot] =
                    new Known(
                            client.principal(),
                            client.host(),
                            exchangeName,
                            key,
                            table,
                            rules,
                            targets);
        }
        return targets;
    }

    private static int slot(String exchangeName, String key) {
        int hash = exchangeName.hashCode() * 31 + key.hashCode();
        return hash * 0x9E3779B9 >>> 20; // one of 4 096 slots
    }

    /** Returns an exchange to which the client may publish, or throws. */
    public Exchange exchange(AmqpConnection client, String name) {
        VirtualHost host = host(client);
        access.writeExchange(client, name);
        if (name.equals(Exchange.DEFAULT)) {
            return VirtualHost.DEFAULT_EXCHANGE;
        }
        Exchange exchange = host.table().exchange(name);
        if (exchange == null) {
            throw new AmqpException(
                    ReplyCode.NOT_FOUND, "no " + Names.of("exchange", name, host.name()));
        } else if (exchange.internal()) {
            throw new AmqpException(
                    ReplyCode.ACCESS_REFUSED,
                    "cannot publish to internal " + Names.of("exchange", name, host.name()));
        }
        return exchange;
    }

    public ReplyAddresses replies(AmqpConnection client) {
        return host(client).replies();
    }

    /** Checks that the user id of a message, if it has one, is the client's. */
    public void checkUserId(AmqpConnection client, @Nullable String user) {
        if (user != null && !user.equals(client.userName()) && !access.impersonates(client)) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "user_id property set to '"
                            + user
                            + "' but authenticated user was '"
                            + client.userName()
                            + "'");
        }
    }

    /**
     * Dead-letters a message for those full queues that have reject-publish-dlx.
     *
     * @param body borrowed
     */
    public void deadLetterRefused(
            AmqpConnection client,
            Targets targets,
            String exchange,
            RoutingKeys keys,
            BasicProperties properties,
            ByteBuf body) {
        for (DeclaredQueue queue : targets.refusing()) {
            if (queue.settings().refusedAreDead()) {
                client.underWay().died(queue.name());
                host(client).refused(queue, exchange, keys, properties, body.retainedDuplicate());
            }
        }
    }

    /**
     * Updates the statistics, warnings and histories for a message that is stored.
     *
     * @param body borrowed
     */
    public void record(
            AmqpConnection client,
            Targets targets,
            String exchange,
            String key,
            BasicProperties properties,
            ByteBuf body) {
        for (int i = 0; i < targets.mortal().size(); i++) {
            client.underWay().died(targets.mortal().get(i));
        }
        if (targets.toOlderQuorum() && properties.has(Property.PRIORITY)) {
            host(client)
                    .warnings()
                    .quorumPriority(properties.number(Property.PRIORITY, 0), exchange);
        }
        targets.exchangeCounts().count(targets.queues().size());
        if (!targets.histories().isEmpty()) {
            VirtualHost host = host(client);
            host.histories()
                    .remember(host.table(), targets.histories(), exchange, key, properties, body);
        }
    }

    /** Like {@link Targets#append}, but calls the callback once if there is nothing to append. */
    public void append(
            Publisher publisher,
            Targets targets,
            BasicProperties properties,
            @Nullable RoutingKeys keys,
            ByteBuf body,
            PublishCallback outcome) {
        if (targets.count() == 0) {
            outcome.completed(null);
        } else {
            targets.append(publisher, properties, keys, body, clock, outcome);
        }
    }

    /**
     * Delays the confirm until bounded queues have counted the message, so that a publisher that
     * awaits each confirm is refused exactly at the queue's limit.
     */
    public static PublishCallback whenCounted(
            AmqpConnection client, Targets targets, PublishCallback outcome) {
        Executor loop = client.loop().executor();
        return refusal -> {
            if (refusal == null) {
                targets.counted().thenRunAsync(() -> outcome.completed(null), loop);
            } else {
                outcome.completed(refusal);
            }
        };
    }

    private VirtualHost host(AmqpConnection client) {
        return hosts.of(client.principal().tenant());
    }
}
