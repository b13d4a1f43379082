// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.BasicPublish;
import io.mortise.protocol.amqp.codec.method.BasicReturn;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.Targets;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.mapping.Delay;
import io.mortise.protocol.amqp.mapping.Expiration;
import io.mortise.protocol.amqp.mapping.RoutingKeys;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.protocol.amqp.session.ClientConnection;
import io.mortise.protocol.amqp.session.Transaction;
import io.mortise.protocol.amqp.traffic.Flow.Step;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Handles basic.publish (AMQP 0-9-1, 1.8.3.7). */
final class PublishHandler {
    private static final int REMEMBERED = 4096;

    private final VirtualHosts hosts;
    private final Access access;
    private final Clock clock;
    private final Outcomes outcomes = new Outcomes();
    private final @Nullable Known[] known = new @Nullable Known[REMEMBERED];

    PublishHandler(VirtualHosts hosts, Access access, Clock clock) {
        this.hosts = hosts;
        this.access = access;
        this.clock = clock;
    }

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

    /**
     * Handles a completely received message.
     *
     * @param body taken
     */
    void onPublish(ClientChannel channel, BasicPublish method, BasicProperties sent, ByteBuf body) {
        try {
            check(channel.connection(), method, sent);
            BasicProperties properties = withReplyQueue(channel, sent);
            Targets targets = targets(channel.connection(), method, properties).admitted();
            if (channel.connection().quota().isLimited() && !admit(channel, method, sent, body)) {
                return;
            }
            channel.connection().loop().countPublish();
            channel.flow().published(body.readableBytes(), channel.confirms().isSelected());
            channel.connection().gate().published();
            Transaction transaction = channel.transaction();
            if (transaction != null) {
                transaction.publish(method, properties, body, channel.incoming().keep());
                return;
            }
            long number = channel.confirms().isSelected() ? channel.confirms().number() : 0;
            boolean refused = !targets.refusing().isEmpty();
            PublishCallback outcome =
                    outcomes.of(channel, method, refused ? 0 : number, targets.count());
            if (refused) {
                refuse(channel, method, properties, body, targets);
                outcome = number == 0 ? outcome : thenNack(channel, number, targets, outcome);
            }
            if (!targets.bounded().isEmpty() && number > 0) {
                outcome = whenCounted(channel, targets, outcome);
            }
            Registration memory = channel.incoming().publish();
            if (memory == null) {
                publish(channel, method, properties, body, targets, outcome);
            } else {
                publishReserved(channel, method, properties, body, targets, outcome, memory);
            }
        } finally {
            body.release();
            channel.incoming().release();
        }
    }

    /**
     * Charges a message to the tenant's rate, and refuses it if the tenant's storage is full: with
     * basic.nack if the client uses confirms, and otherwise by closing the channel.
     */
    private static boolean admit(
            ClientChannel channel, BasicPublish method, BasicProperties properties, ByteBuf body) {
        long bytes =
                (long) method.exchange().length()
                        + method.routingKey().length()
                        + properties.asBuffer().readableBytes()
                        + body.readableBytes();
        Refusal refusal = channel.connection().quota().published(bytes);
        if (refusal == null) {
            return true;
        }
        if (!channel.confirms().isSelected()) {
            throw new AmqpException(ReplyCode.PRECONDITION_FAILED, refusal.message());
        }
        channel.confirms().complete(channel.confirms().number(), false);
        return false;
    }

    /** Keeps a message's memory until every copy of it is in the log or refused. */
    private void publishReserved(
            ClientChannel channel,
            BasicPublish method,
            BasicProperties properties,
            ByteBuf body,
            Targets targets,
            PublishCallback outcome,
            Registration memory) {
        int[] missing = {Math.max(1, targets.count())};
        PublishCallback releasing =
                refusal -> {
                    if (--missing[0] == 0) {
                        memory.close();
                    }
                    outcome.completed(refusal);
                };
        try {
            publish(channel, method, properties, body, targets, releasing);
        } catch (RuntimeException e) {
            memory.close();
            throw e;
        }
    }

    /**
     * Publishes a message of a transaction.
     *
     * @return a future that completes when the message is durable
     */
    CompletableFuture<Void> commit(ClientChannel channel, Transaction.Held message) {
        BasicPublish method = message.method();
        Targets targets = targets(channel.connection(), method, message.properties()).admitted();
        CompletableFuture<Void> safe = new CompletableFuture<>();
        refuse(channel, method, message.properties(), message.body(), targets);
        int[] missing = {Math.max(1, targets.count())};
        publish(
                channel,
                method,
                message.properties(),
                message.body(),
                targets,
                refusal -> {
                    if (refusal != null) {
                        safe.completeExceptionally(refusal.asException());
                    } else if (--missing[0] == 0) {
                        safe.complete(null);
                    }
                });
        return targets.refusing().isEmpty()
                ? safe
                : safe.thenRun(
                        () -> {
                            throw new AmqpException(
                                    ReplyCode.PRECONDITION_FAILED, "partial tx completion");
                        });
    }

    /** Returns true if an exchange will delay a message of a transaction. */
    boolean isDelayed(ClientChannel channel, Transaction.Held message) {
        BasicProperties properties = message.properties();
        return !targets(channel.connection(), message.method(), properties).delayed().isEmpty()
                && Delay.millis(properties) > 0;
    }

    /** Sends basic.nack once the queues that had room have the message. */
    private static PublishCallback thenNack(
            ClientChannel channel, long number, Targets targets, PublishCallback outcome) {
        int[] missing = {Math.max(1, targets.count())};
        return refusal -> {
            outcome.completed(refusal);
            if (--missing[0] == 0) {
                channel.confirms().complete(number, false);
            }
        };
    }

    /**
     * Delays the confirm until bounded queues have counted the message, so that a publisher that
     * awaits each confirm is refused exactly at the queue's limit.
     */
    private static PublishCallback whenCounted(
            ClientChannel channel, Targets targets, PublishCallback outcome) {
        Executor loop = channel.connection().loop().executor();
        return refusal -> {
            if (refusal == null) {
                targets.counted().thenRunAsync(() -> outcome.completed(null), loop);
            } else {
                outcome.completed(refusal);
            }
        };
    }

    /** Dead-letters the message for those full queues that have reject-publish-dlx. */
    private void refuse(
            ClientChannel channel,
            BasicPublish method,
            BasicProperties sent,
            ByteBuf body,
            Targets targets) {
        VirtualHost host = hosts.of(channel.connection().principal().tenant());
        for (DeclaredQueue queue : targets.refusing()) {
            if (queue.settings().refusedAreDead()) {
                channel.connection().underWay().died(queue.name());
                host.refused(
                        queue,
                        method.exchange(),
                        RoutingKeys.of(method.routingKey(), sent.headers()),
                        RoutingKeys.hide(sent),
                        body.retainedDuplicate());
            }
        }
    }

    private void check(ClientConnection client, BasicPublish method, BasicProperties properties) {
        if (method.immediate()) {
            throw new AmqpException(ReplyCode.NOT_IMPLEMENTED, "immediate=true");
        }
        if (properties.has(Property.EXPIRATION)) {
            Expiration.millis(properties);
        }
        String user = properties.text(Property.USER_ID);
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
     * Replaces the direct reply-to name in the reply-to property with the channel's reply queue.
     */
    private static BasicProperties withReplyQueue(
            ClientChannel channel, BasicProperties properties) {
        if (!ReplyQueues.NAME.equals(properties.text(Property.REPLY_TO))) {
            return properties;
        } else if (channel.replyQueue().isEmpty()) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED, "fast reply consumer does not exist");
        }
        return properties.change().text(Property.REPLY_TO, channel.replyQueue()).build();
    }

    private void publish(
            ClientChannel channel,
            BasicPublish method,
            BasicProperties sent,
            ByteBuf body,
            Targets targets,
            PublishCallback outcome) {
        BasicProperties properties = RoutingKeys.hide(sent);
        for (int i = 0; i < targets.mortal().size(); i++) {
            channel.connection().underWay().died(targets.mortal().get(i));
        }
        if (targets.toQuorum() && properties.has(Property.PRIORITY)) {
            hosts.of(channel.connection().principal().tenant())
                    .warnings()
                    .quorumPriority(properties.number(Property.PRIORITY, 0), method.exchange());
        }
        targets.exchangeCounts().count(targets.queues().size());
        if (targets.routed()) {
            channel.flow().count(Step.ROUTED, targets.queues().size());
        } else if (method.mandatory()) {
            giveBack(channel, method, properties, body);
        } else {
            channel.flow().count(Step.DROPPED, 1);
        }
        if (!targets.remembering().isEmpty()) {
            VirtualHost host = hosts.of(channel.connection().principal().tenant());
            host.histories()
                    .remember(
                            host.table(),
                            targets,
                            method.exchange(),
                            method.routingKey(),
                            properties,
                            body);
        }
        if (targets.count() == 0) {
            outcome.completed(null); // there is nothing to append
            return;
        }
        targets.append(
                channel.connection().publisher(),
                properties,
                properties.equals(sent)
                        ? null
                        : RoutingKeys.of(method.routingKey(), sent.headers()),
                body,
                clock,
                outcome);
    }

    /** Returns an unroutable message to its publisher before the confirm, as RabbitMQ does. */
    private static void giveBack(
            ClientChannel channel, BasicPublish method, BasicProperties properties, ByteBuf body) {
        channel.connection().loop().counters().returns().add(1);
        channel.flow().count(Step.RETURNED, 1);
        BasicReturn returned =
                new BasicReturn(
                        ReplyCode.NO_ROUTE.code(),
                        ReplyCode.NO_ROUTE.name(),
                        method.exchange(),
                        method.routingKey());
        channel.connection()
                .frames()
                .content(channel.number(), returned, properties.asBuffer(), body);
    }

    // Routing

    private Targets targets(
            ClientConnection client, BasicPublish method, BasicProperties properties) {
        VirtualHost host = hosts.of(client.principal().tenant());
        long table = host.table().version();
        long rules = access.version();
        access.entrance(client);
        int slot = slot(method);
        Known found = known[slot];
        if (found != null
                && found.tableVersion == table
                && found.rulesVersion == rules
                && found.exchange.equals(method.exchange())
                && found.routingKey.equals(method.routingKey())
                && found.principal.equals(client.principal())
                && found.host.equals(client.host())
                && !properties.has(Property.HEADERS)) {
            return found.targets;
        }
        Exchange exchange = exchange(client, host, method);
        FieldTable headers = properties.headers();
        RoutingKeys keys = RoutingKeys.of(method.routingKey(), headers);
        access.writeKeys(client, host, exchange, keys.all());
        Targets targets = Targets.find(host, exchange, keys, properties);
        if (headers.isEmpty() && host.table().isDecidedByKey(method.exchange())) {
            known[slot] =
                    new Known(
                            client.principal(),
                            client.host(),
                            method.exchange(),
                            method.routingKey(),
                            table,
                            rules,
                            targets);
        }
        return targets;
    }

    private static int slot(BasicPublish method) {
        int hash = method.exchange().hashCode() * 31 + method.routingKey().hashCode();
        return hash * 0x9E3779B9 >>> 20; // one of 4 096 slots
    }

    private Exchange exchange(ClientConnection client, VirtualHost host, BasicPublish method) {
        String name = method.exchange();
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
}
