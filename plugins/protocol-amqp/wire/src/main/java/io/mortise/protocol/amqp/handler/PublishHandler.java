// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.BasicPublish;
import io.mortise.protocol.amqp.codec.method.BasicReturn;
import io.mortise.protocol.amqp.host.ReplyAddresses;
import io.mortise.protocol.amqp.host.Targets;
import io.mortise.protocol.amqp.mapping.Delay;
import io.mortise.protocol.amqp.mapping.Expiration;
import io.mortise.protocol.amqp.mapping.RoutingKeys;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.protocol.amqp.session.ClientConnection;
import io.mortise.protocol.amqp.session.Transaction;
import io.mortise.protocol.amqp.traffic.Flow.Step;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.protocol.TrafficMeter;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/** Handles basic.publish (AMQP 0-9-1, 1.8.3.7). */
final class PublishHandler {

    private final Outcomes outcomes = new Outcomes();

    private final Router router;

    PublishHandler(Router router) {
        this.router = router;
    }

    /**
     * Handles a completely received message.
     *
     * @param body taken
     */
    void onPublish(ClientChannel channel, BasicPublish given, BasicProperties sent, ByteBuf body) {
        try {
            check(channel.connection(), given, sent);
            ReplyAddresses.Reply reply = asReply(channel.connection(), given, sent);
            // The requester has no queue, so a mandatory reply would be returned.
            BasicPublish method =
                    reply == null
                            ? given
                            : new BasicPublish(0, Exchange.AMQ_TOPIC, reply.key(), false, false);
            BasicProperties properties =
                    withReplyQueue(channel, reply == null ? sent : reply.properties());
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
                outcome = Router.whenCounted(channel.connection(), targets, outcome);
            }
            Registration memory = channel.incoming().publish();
            if (memory == null) {
                publish(channel, method, properties, body, targets, outcome);
            } else {
                publishReserved(channel, method, properties, body, targets, outcome, memory);
            }
        } catch (AmqpException refused) {
            report(
                    channel,
                    refused.code() == ReplyCode.ACCESS_REFUSED
                            ? Reason.NOT_AUTHORIZED
                            : Reason.INVALID_REQUEST,
                    refused.replyText());
            throw refused;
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
        report(channel, refusal.reason(), refusal.message());
        channel.confirms().complete(channel.confirms().number(), false);
        return false;
    }

    private static void report(ClientChannel channel, Reason reason, String message) {
        channel.connection().connection().meter().refused(new Refusal(reason, message));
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
        return targets(channel.connection(), message.method(), properties).mayBeDelayed()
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

    private void check(ClientConnection client, BasicPublish method, BasicProperties properties) {
        if (method.immediate()) {
            throw new AmqpException(ReplyCode.NOT_IMPLEMENTED, "immediate=true");
        }
        if (properties.has(Property.EXPIRATION)) {
            Expiration.millis(properties);
        }
        router.checkUserId(client, properties.text(Property.USER_ID));
    }

    /** Returns null unless the message answers a requester that uses another protocol. */
    private ReplyAddresses.@Nullable Reply asReply(
            ClientConnection client, BasicPublish method, BasicProperties sent) {
        return method.exchange().equals(Exchange.DEFAULT)
                ? router.replies(client).asReply(client.userName(), method.routingKey(), sent)
                : null;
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
        router.record(
                channel.connection(),
                targets,
                method.exchange(),
                method.routingKey(),
                properties,
                body);
        if (targets.routed()) {
            channel.flow().count(Step.ROUTED, targets.queues().size());
        } else if (method.mandatory()) {
            giveBack(channel, method, properties, body);
        } else {
            channel.flow().count(Step.DROPPED, 1);
        }
        router.append(
                channel.connection().publisher(),
                targets,
                properties.has(Property.REPLY_TO)
                        ? router.replies(channel.connection())
                                .forOtherProtocols(method.exchange(), properties)
                        : properties,
                properties.equals(sent)
                        ? null
                        : RoutingKeys.of(method.routingKey(), sent.headers()),
                body,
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

    private void refuse(
            ClientChannel channel,
            BasicPublish method,
            BasicProperties sent,
            ByteBuf body,
            Targets targets) {
        if (!targets.refusing().isEmpty()) {
            TrafficMeter meter = channel.connection().connection().meter();
            targets.refusing().forEach(it -> meter.refusedByFullQueue(it.name()));
            router.deadLetterRefused(
                    channel.connection(),
                    targets,
                    method.exchange(),
                    RoutingKeys.of(method.routingKey(), sent.headers()),
                    RoutingKeys.hide(sent),
                    body);
        }
    }

    private Targets targets(
            ClientConnection client, BasicPublish method, BasicProperties properties) {
        return router.targets(client, method.exchange(), method.routingKey(), null, properties);
    }
}
