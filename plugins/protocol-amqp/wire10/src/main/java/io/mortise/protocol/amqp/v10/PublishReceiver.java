// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.handler.Router;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.Targets;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.traffic.Flow.Step;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.protocol.amqp.v10.message.NodeAddress;
import io.mortise.protocol.amqp.v10.message.PublishMapping;
import io.mortise.protocol.amqp.v10.message.ReceivedMessage;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.PublishCallback;
import io.netty.buffer.ByteBuf;

import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.LinkError;
import org.jspecify.annotations.Nullable;

/** Publishes the messages of a link. A message is accepted when it is durable. */
final class PublishReceiver implements ReceivingLink.Receiver {
    private final ReceivingLink link;
    private final Amqp10Connection connection;

    /** The link's address, or null if each message has its own. */
    private final @Nullable NodeAddress target;

    PublishReceiver(ReceivingLink link, @Nullable NodeAddress target) {
        this.link = link;
        this.connection = link.connection();
        this.target = target;
    }

    @Override
    public void receive(IncomingDelivery delivery) {
        Publication publication = read(delivery);
        if (publication.isToDeletedTemporaryTopic() && addToTransaction(publication)) {
            return;
        }
        Targets targets = publication.route();
        admit(publication);
        if (targets.routed() || !publication.address().createsQueue()) {
            publish(publication, targets);
            return;
        }
        connection.await(
                TerminusResolver.findOrCreate(connection, publication.address())
                        .thenAcceptAsync(
                                _ -> {
                                    if (connection.isOpen()) {
                                        publish(publication, publication.route());
                                    } else {
                                        delivery.releaseMemory();
                                    }
                                },
                                connection.executor())
                        .whenCompleteAsync(
                                (_, failure) -> {
                                    if (failure != null) {
                                        link.reject(delivery, failure);
                                    }
                                },
                                connection.executor()),
                (_, _) -> {});
    }

    private Publication read(IncomingDelivery delivery) {
        ReceivedMessage message = delivery.parse();
        LoopServices services = link.services();
        ByteBuf body = message.content();
        int limit = services.settings().maxMessageBytes();
        if (body.readableBytes() > limit) {
            throw new ConditionException(
                    LinkError.MESSAGE_SIZE_EXCEEDED,
                    "the body has %s bytes, and the limit is %s"
                            .formatted(body.readableBytes(), limit));
        }
        services.router().checkUserId(connection, message.userId());
        NodeAddress address = message.address(target);
        return new Publication(
                link.session(),
                delivery,
                address,
                message.routingKeys(address.key()),
                PublishMapping.map(
                        message,
                        connection.handshake().containerId(),
                        services.context().clock().wallMillis()),
                body);
    }

    /** Counts the message, and throws if the tenant's storage is full. */
    private void admit(Publication publication) {
        Refusal full =
                connection.quota().isLimited()
                        ? connection.quota().published(publication.delivery().size())
                        : null;
        if (full != null) {
            throw full.asException();
        }
        connection.loop().countPublish();
        connection.gate().published();
        link.session()
                .statistics()
                .published(publication.body().readableBytes(), !publication.delivery().isSettled());
    }

    /** Returns false if the message belongs to no transaction. */
    private boolean addToTransaction(Publication publication) {
        if (!(publication.delivery().state() instanceof TransactionalState state)) {
            return false;
        }
        connection.transactions().get(state.getTxnId()).add(publication);
        link.report(publication.delivery(), Accepted.getInstance());
        return true;
    }

    private void publish(Publication publication, Targets targets) {
        IncomingDelivery delivery = publication.delivery();
        NodeAddress address = publication.address();
        if (publication.properties().has(Property.APP_ID)) { // That is the group id.
            warnOfIgnoredGroup(targets);
        }
        if (addToTransaction(publication)) {
            return;
        }
        boolean unroutable = publication.isUnroutable(targets);
        if (unroutable && address.kind() != NodeAddress.Kind.UNSPECIFIED) {
            throw publication.unroutable(); // JMS has no counterpart of the outcome 'released'.
        }
        publication.record(targets);
        if (unroutable) {
            link.settle(delivery, Released.getInstance());
            if (target != null && target.isOneQueue()) {
                link.fail(
                        new ConditionException(
                                AmqpError.RESOURCE_DELETED,
                                "queue '" + target.key() + "' was deleted"));
            }
            return;
        }
        delivery.published();
        PublishCallback callback = new Completion(delivery, targets);
        publication.append(
                connection.publisher(),
                targets,
                targets.bounded().isEmpty()
                        ? callback
                        : Router.whenCounted(connection, targets, callback));
    }

    private void warnOfIgnoredGroup(Targets targets) {
        VirtualHost host = connection.enteredHost();
        for (String name : targets.queues()) {
            DeclaredQueue queue = host.queue(name);
            if (queue != null
                    && !queue.isArtemis()
                    && !queue.isStream()
                    && queue.owner() == null
                    && !queue.settings().options().singleActiveConsumer()) {
                host.warnings().groupIgnored(name);
            }
        }
    }

    /** Reports the outcome of a message when all its appends have completed. */
    private final class Completion implements PublishCallback {
        private final IncomingDelivery delivery;
        private int missing;
        private @Nullable RuntimeException failure;

        Completion(IncomingDelivery delivery, Targets targets) {
            this.delivery = delivery;
            this.missing = targets.count();
            this.failure = targets.refusing().isEmpty() ? null : Publication.full(targets);
            connection.underWay().begin();
        }

        @Override
        public void completed(@Nullable Refusal refusal) {
            if (refusal != null) {
                failure = refusal.asException();
            }
            if (--missing > 0) {
                return;
            }
            if (failure == null) {
                link.session().statistics().count(Step.CONFIRMED, delivery.isSettled() ? 0 : 1);
                link.settle(delivery, Accepted.getInstance());
            } else {
                link.reject(delivery, failure);
            }
            connection.underWay().end();
        }
    }
}
