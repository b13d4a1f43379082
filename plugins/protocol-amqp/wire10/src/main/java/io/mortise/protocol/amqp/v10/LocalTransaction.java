// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import static java.util.Objects.requireNonNull;

import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.handler.TracedPublisher;
import io.mortise.protocol.amqp.host.Targets;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.protocol.amqp.v10.message.PublishMapping;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Publisher;
import io.mortise.spi.record.Header;
import io.mortise.spi.transaction.Transaction;

import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The messages and outcomes of one transaction, which are held in memory until it is discharged.
 * Messages are routed again at the commit.
 *
 * <p>JMS clients do not wait for the outcomes of transacted sends. Any refused part therefore makes
 * the commit fail.
 */
final class LocalTransaction {
    private final Amqp10Connection connection;
    private final List<Publication> publications = new ArrayList<>();
    private final List<SentDelivery> deliveries = new ArrayList<>();
    private long bytes;
    private @Nullable ConditionException failure;

    LocalTransaction(Amqp10Connection connection) {
        this.connection = connection;
    }

    /** Adds a message, whose memory the transaction then releases. */
    void add(Publication publication) {
        if (failure != null) {
            throw failure;
        }
        route(publication);
        if (PublishMapping.isDelayed(publication.properties())) {
            // In a queue it will wait with a timer, outside the limits of held messages.
            connection.loop().usage().admit("a delayed message", ReplyCode.RESOURCE_ERROR);
        }
        int headerBytes = publication.properties().asBuffer().readableBytes();
        for (Header header : publication.properties().logHeaders()) {
            headerBytes += header.value().length;
        }
        bytes += headerBytes + publication.body().readableBytes();
        if (bytes > Transaction.MAX_BYTES) {
            throw new ConditionException(
                    AmqpError.RESOURCE_LIMIT_EXCEEDED,
                    "a transaction holds at most "
                            + Transaction.MAX_BYTES
                            + " bytes of messages; commit sooner");
        }
        publication.delivery().reserve(headerBytes);
        publications.add(publication);
    }

    void add(SentDelivery delivery) {
        deliveries.add(delivery);
    }

    /**
     * Returns the targets of a message, or null if it has none. A reply to a requester that is gone
     * is dropped, or its request would return for ever.
     */
    private static @Nullable Targets route(Publication publication) {
        if (publication.isToDeletedTemporaryTopic()) {
            return null;
        }
        Targets targets = publication.route();
        if (publication.isUnroutable(targets) && !publication.isToTemporaryQueue()) {
            throw publication.unroutable();
        }
        if (!targets.refusing().isEmpty()) {
            throw Publication.full(targets);
        }
        return targets;
    }

    /** Makes the commit fail, and frees the messages at once. */
    void fail(ConditionException cause) {
        if (failure == null) {
            failure = cause;
            releasePublications();
        }
    }

    void rollback() {
        releasePublications();
        deliveries.forEach(SentDelivery::rolledBack);
    }

    /** Commits. The stage completes on the event loop. */
    CompletionStage<Void> commit() {
        List<Runnable> records = new ArrayList<>();
        List<PublishCallback> callbacks = new ArrayList<>();
        CompletionStage<Void> committed;
        try {
            committed = prepare(records, callbacks).commit();
        } catch (RuntimeException e) {
            committed = CompletableFuture.failedFuture(e);
        }
        return committed.whenCompleteAsync(
                (_, cause) -> {
                    Refusal refusal =
                            cause == null
                                    ? null
                                    : new Refusal(
                                            Reason.INVALID_TRANSACTION,
                                            "the transaction has failed");
                    callbacks.forEach(it -> it.completed(refusal));
                    if (cause == null) {
                        records.forEach(Runnable::run);
                    }
                    releasePublications();
                    deliveries.forEach(
                            cause == null ? SentDelivery::committed : SentDelivery::commitFailed);
                },
                connection.executor());
    }

    private Transaction prepare(List<Runnable> records, List<PublishCallback> callbacks) {
        if (failure != null) {
            throw failure;
        }
        Transaction transaction = connection.services().context().beginTransaction();
        var traced = (TracedPublisher) connection.publisher();
        var publisher =
                new TracedPublisher(
                        new TransactedPublisher(transaction, traced.publisher(), callbacks),
                        traced.tracing(),
                        connection);
        for (Publication publication : publications) {
            Targets targets = route(publication);
            publication.delivery().published();
            if (targets != null) {
                records.add(() -> publication.record(targets));
                publication.append(publisher, targets, _ -> {});
            }
        }
        deliveries.forEach(it -> it.prepare(transaction));
        return transaction;
    }

    private void releasePublications() {
        publications.forEach(it -> it.delivery().releaseMemory());
        publications.clear();
    }

    /** Adds messages to the broker's transaction, and collects their callbacks. */
    private record TransactedPublisher(
            Transaction transaction, Publisher publisher, List<PublishCallback> callbacks)
            implements Publisher {
        @Override
        public void publish(Message message, @Nullable PublishCallback callback) {
            callbacks.add(requireNonNull(callback));
            transaction.publish(publisher, message);
        }

        @Override
        public void publishAuthorized(Message message, PublishCallback callback) {
            callbacks.add(callback);
            transaction.publishAuthorized(publisher, message);
        }

        @Override
        public boolean publishable() {
            return true;
        }

        @Override
        public void close() { // The connection owns the publisher.
        }

        @Override
        public void skipStorageCheck() {
            publisher.skipStorageCheck();
        }

        @Override
        public Registration admitDelayed() {
            return publisher.admitDelayed();
        }
    }
}
