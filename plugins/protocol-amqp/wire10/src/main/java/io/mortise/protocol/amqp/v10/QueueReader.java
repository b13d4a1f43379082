// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.handler.Access;
import io.mortise.protocol.amqp.handler.Names;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.session.ConsumerFlow;
import io.mortise.protocol.amqp.session.ConsumerState;
import io.mortise.protocol.amqp.session.ConsumerTerms;
import io.mortise.protocol.amqp.traffic.Flow.Step;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.protocol.amqp.v10.message.DeliveryEncoder;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Remedy;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.QueueListener;
import io.netty.buffer.ByteBuf;

import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.jspecify.annotations.Nullable;

import java.util.function.Predicate;

/**
 * The base of the sources that read a queue. It authorizes, encodes and counts their deliveries.
 */
abstract class QueueReader implements MessageSource, QueueListener {
    private final SendingLink link;
    private final DeclaredQueue queue;
    private final @Nullable Binding subscription;
    private final ConsumerFlow statistics;
    private long checkedVersion = -1;
    private boolean declined;

    /**
     * Creates a reader.
     *
     * @param subscription the binding of the JMS subscription that the queue stands for, or null
     */
    QueueReader(SendingLink link, DeclaredQueue queue, @Nullable Binding subscription) {
        this.link = link;
        this.queue = queue;
        this.subscription = subscription;
        this.statistics =
                new ConsumerFlow(
                        link.session().statistics(),
                        queue.flowType(),
                        queue::flow,
                        link.isPresettled() ? Step.DELIVERED_SETTLED : Step.DELIVERED);
    }

    final SendingLink link() {
        return link;
    }

    final DeclaredQueue queue() {
        return queue;
    }

    final ConsumerFlow statistics() {
        return statistics;
    }

    /** Returns a new test for the messages that the client may read. */
    final Predicate<StoredMessage> readable() {
        return link.services().access().readable(link.connection(), queue.name());
    }

    /** Resumes the offers after one was declined. */
    abstract void resume();

    @Override
    public void refresh() {
        if (declined && link.credit() > 0) {
            declined = false;
            resume();
        }
    }

    @Override
    public final void checkRights() {
        Access access = link.services().access();
        long version = access.version();
        if (version != checkedVersion) {
            access.readQueue(link.connection(), queue.name());
            if (subscription != null) {
                JmsSubscription.checkTopic(link.connection(), subscription);
            }
            checkedVersion = version;
        }
    }

    /** Sends a borrowed message, or returns false if the link cannot take it now. */
    final boolean offer(StoredMessage message, DeliveryEncoder.Attempt attempt, long tag) {
        Amqp10Connection connection = link.connection();
        if (!link.canSend()) {
            return decline();
        }
        int bytes;
        try {
            checkRights();
            ByteBuf encoded =
                    link.services()
                            .encoder()
                            .encode(message, attempt, subscription != null, connection.allocator());
            bytes = encoded.readableBytes();
            link.send(encoded, tag);
        } catch (RuntimeException e) {
            link.block();
            failLater(e);
            return decline();
        }
        connection.delivered(message, bytes);
        Tracing tracing = link.services().context().broker().tracing();
        if (tracing.active()) {
            tracing.delivered(
                    connection.peer(), message, queue.name(), attempt.deliveryCount() > 0);
        }
        return true;
    }

    /** Records that an offer is declined, and returns false. */
    final boolean decline() {
        declined = true;
        return false;
    }

    /** Counts a message that was sent to a consumer. */
    final void countDelivery(boolean redelivered) {
        statistics.deliver(redelivered);
        if (link.unsettled() == 1) {
            statistics.progress();
        }
    }

    @Override
    public void settle(long tag, Outcome outcome) {
        statistics.progress();
    }

    /** Registers a consumer with the queue, or throws if it cannot share the queue. */
    final void join(boolean exclusive) {
        if (!queue.attach(exclusive)) {
            throw new ConditionException(
                    AmqpError.RESOURCE_LOCKED,
                    Names.of("queue", queue.name(), link.connection().virtualHost())
                            + " is in use by another consumer");
        }
    }

    /** Returns the number of messages that the client has or has asked for. */
    private int window() {
        return Math.clamp(link.credit() + link.unsettled(), 1, ConsumerSpec.UNLIMITED - 1);
    }

    final ConsumerState describe(boolean active, boolean exclusive) {
        return new ConsumerState(
                link.session().channel(),
                link.name(),
                queue.name(),
                new ConsumerTerms(!link.isPresettled(), window(), exclusive, -1, FieldTable.EMPTY),
                window(),
                active,
                link.unsettled(),
                link.unsettled() == 0 ? 0 : statistics.millisSinceProgress());
    }

    @Override
    public final void closed(Refusal reason) {
        link.block();
        if (reason.reason() == Reason.UNKNOWN_RESOURCE) {
            failLater(new ConditionException(AmqpError.RESOURCE_DELETED, reason.message()));
        } else if (reason.remedy() == Remedy.FIX_REQUEST
                || reason.reason() == Reason.QUOTA_EXCEEDED) {
            failLater(reason.asException());
        } else { // Clients recover their consumers after a lost connection, but not after a detach.
            link.connection()
                    .executor()
                    .execute(
                            () ->
                                    link.connection()
                                            .close(
                                                    new AmqpException(
                                                            ReplyCode.CONNECTION_FORCED,
                                                            reason.message())));
        }
    }

    /** Detaches the link in a separate task, because a queue callback is running. */
    final void failLater(RuntimeException error) {
        link.connection().executor().execute(() -> link.connection().guard(() -> link.fail(error)));
    }
}
