// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.mapping.AddedAnnotations;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.session.ConsumerState;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.protocol.amqp.v10.message.DeliveryEncoder;
import io.mortise.protocol.amqp.v10.message.Modification;
import io.mortise.protocol.amqp.v10.message.PublishMapping;
import io.mortise.spi.RefusedException;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.Selector;
import io.mortise.spi.transaction.Transaction;

import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Consumes a queue. Sending spends credit and settling does not renew it, so the queue's prefetch
 * follows the sum of both.
 */
final class ConsumerSource extends QueueReader {
    private static final int SUSPICIOUS_RETURNS = 100;

    private final QueueConsumer consumer;
    private final boolean subscriber;

    /** The added annotations of the unsettled messages that have any, by tag. */
    private final Map<Long, FieldTable> annotations = new HashMap<>(0);

    private final boolean exclusive;

    /** Begins at 1, because a consumer that is attached with 0 is not counted. */
    private int prefetch = 1;

    ConsumerSource(
            SendingLink link,
            DeclaredQueue queue,
            @Nullable Binding subscription,
            @Nullable Selector selector,
            int priority,
            boolean exclusive) {
        super(link, queue, subscription);
        this.exclusive = exclusive;
        this.subscriber = subscription != null;
        checkRights();
        join(exclusive);
        var spec =
                new ConsumerSpec(
                        link.connection().executor(), prefetch, priority, !link.isPresettled());
        try {
            this.consumer =
                    selector == null
                            ? queue.queue().consumeReadable(spec, this, readable())
                            : queue.queue().consumeSelected(spec, this, readable(), selector);
        } catch (RefusedException e) {
            queue.detach();
            throw e;
        }
        limitTo(0);
        consumer.extendDeadlinesOnProgress();
        VirtualHost host = link.connection().enteredHost();
        if (host.policies().ignoresDeliveryLimit(queue)) {
            host.warnings().policyIgnored(queue.name());
        }
    }

    @Override
    public boolean deliver(QueueDelivery delivery) {
        if (subscriber
                && queue().wasCreatedAfter(PublishMapping.delayedSinceMillis(delivery.stored()))) {
            discard(delivery.tag());
            return true;
        }
        if (delivery.returns() >= SUSPICIOUS_RETURNS
                && queue().settings().options().deliveryLimit() < 0) {
            link().connection().enteredHost().warnings().keepsReturning(queue().name());
        }
        var attempt = DeliveryEncoder.Attempt.of(delivery);
        boolean sent = offer(delivery.stored(), attempt, delivery.tag());
        if (sent) {
            if (!attempt.annotations().isEmpty() && !link().isPresettled()) {
                annotations.put(delivery.tag(), attempt.annotations());
            }
            countDelivery(delivery.redelivered());
            limitTo(link().unsettled());
        }
        return sent;
    }

    /**
     * Drops a delayed message that was sent before the subscription existed (JMS 2.0, 7.9). The
     * queue has it, because bindings apply when a message is due.
     */
    private void discard(long tag) {
        link().block();
        link().connection()
                .executor()
                .execute(
                        () -> {
                            consumer.acknowledge(tag);
                            link().refreshLater();
                        });
    }

    @Override
    public void refresh() {
        limitTo(link().unsettled());
        super.refresh();
    }

    /**
     * Keeps the queue from offering more than the credit, because later messages could overtake a
     * declined one.
     */
    private void limitTo(int unsettled) {
        long credit = link().credit();
        int wanted = credit == 0 ? 0 : Math.clamp(credit + unsettled, 1, ConsumerSpec.UNLIMITED);
        if (prefetch != wanted) {
            prefetch = wanted;
            consumer.prefetch(wanted);
        }
    }

    @Override
    void resume() {
        consumer.resume();
    }

    @Override
    public CompletionStage<Void> caughtUp() {
        return consumer.caughtUp();
    }

    @Override
    public void annotate(long tag, FieldTable added) {
        if (added.isEmpty()) {
            return;
        }
        FieldTable all = annotations.getOrDefault(tag, FieldTable.EMPTY).withAll(added);
        if (!consumer.setNote(tag, AddedAnnotations.toNote(all))) {
            throw new ConditionException(
                    AmqpError.RESOURCE_LIMIT_EXCEEDED,
                    "consumers can add at most 8 KB of annotations to a message, and 4 MB to queue"
                            + " '"
                            + queue().name()
                            + "'");
        }
    }

    @Override
    public void settle(long tag, Outcome outcome) {
        super.settle(tag, outcome);
        if (!annotations.isEmpty()) {
            annotations.remove(tag);
        }
        limitTo(link().unsettled() - 1);
        switch (outcome) {
            case Accepted _ -> {
                statistics().acknowledge();
                consumer.acknowledge(tag);
            }
            case Rejected _ -> consumer.reject(tag);
            case Modified it when it.isUndeliverableHere() -> exclude(tag, it.isDeliveryFailed());
            case Modified it -> retry(tag, it);
            default -> consumer.giveBack(tag);
        }
    }

    /**
     * Keeps a message from this link (AMQP 1.0, 3.4.5). It is dead-lettered if the queue has a
     * target, as in RabbitMQ, and otherwise stays for the other consumers.
     */
    private void exclude(long tag, boolean failed) {
        if (queue().settings().options().keepsDead()) {
            consumer.reject(tag);
        } else if (!consumer.exclude(tag, failed)) {
            consumer.cancel(); // The message must not return to the link before it is detached.
            settleAsReturned(tag, failed);
            failLater(
                    new ConditionException(
                            AmqpError.RESOURCE_LIMIT_EXCEEDED,
                            "too many messages that are undeliverable on this link wait in queue '"
                                    + queue().name()
                                    + "'; consume them elsewhere, or give the queue a dead letter"
                                    + " exchange"));
        }
    }

    private void retry(long tag, Modified outcome) {
        long nowMillis = link().services().context().clock().wallMillis();
        long dueMillis = Modification.of(outcome, nowMillis).dueMillis();
        if (dueMillis > nowMillis) {
            consumer.retryAfter(tag, dueMillis - nowMillis, outcome.isDeliveryFailed());
        } else {
            settleAsReturned(tag, outcome.isDeliveryFailed());
        }
    }

    private void settleAsReturned(long tag, boolean failed) {
        if (failed) {
            consumer.fail(tag);
        } else {
            consumer.giveBack(tag);
        }
    }

    @Override
    public CompletionStage<Void> settled() {
        return consumer.settled();
    }

    @Override
    public void acknowledge(Transaction transaction, long tag) {
        transaction.acknowledge(consumer, tag);
    }

    @Override
    public void overdue(long tag) {
        failLater(
                new ConditionException(
                        AmqpError.PRECONDITION_FAILED,
                        "a delivery was not settled within the queue's consumer timeout of "
                                + queue().settings().options().acknowledgeWithinMillis()
                                + " ms"));
    }

    @Override
    public ConsumerState describe() {
        return describe(consumer.active(), exclusive);
    }

    @Override
    public void stop() {
        consumer.cancel();
    }

    /**
     * Deletes an auto-delete queue after its last consumer, unless a withdrawn right has ended it
     * and others can read the queue.
     */
    @Override
    public void close() {
        consumer.close();
        Amqp10Connection connection = link().connection();
        if (!queue().autoDelete() || (queue().owner() == null && isRevoked())) {
            queue().detach();
            return;
        }
        VirtualHost host = connection.enteredHost();
        synchronized (host.autoDeletions().membershipLock()) {
            if (queue().detach()) {
                host.deleteAutomatically(queue(), true, connection.executor());
            }
        }
    }

    private boolean isRevoked() {
        try {
            checkRights();
            return link().connection().isRevoked();
        } catch (AmqpException _) {
            return true;
        }
    }
}
