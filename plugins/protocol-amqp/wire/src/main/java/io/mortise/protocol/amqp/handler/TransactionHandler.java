// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.method.ConfirmSelect;
import io.mortise.protocol.amqp.codec.method.ConfirmSelectOk;
import io.mortise.protocol.amqp.codec.method.TxCommit;
import io.mortise.protocol.amqp.codec.method.TxCommitOk;
import io.mortise.protocol.amqp.codec.method.TxRollbackOk;
import io.mortise.protocol.amqp.codec.method.TxSelectOk;
import io.mortise.protocol.amqp.session.ChannelConsumer;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.protocol.amqp.session.Transaction;
import io.mortise.protocol.amqp.session.Transaction.Held;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Handles the classes tx and confirm, which are mutually exclusive on a channel. A commit stores
 * the pending messages, then applies the settlements, and is answered when all are durable. As in
 * RabbitMQ, it is not atomic across queues. The order ensures that a failed commit settles nothing.
 */
final class TransactionHandler {
    private static final Registration NO_ADMISSION = () -> {};

    private final PublishHandler publish;

    TransactionHandler(PublishHandler publish) {
        this.publish = publish;
    }

    void onConfirmSelect(ClientChannel channel, ConfirmSelect method) {
        if (channel.transaction() != null) {
            throw refused("cannot switch from tx to confirm mode");
        }
        channel.confirms().select();
        if (!method.noWait()) {
            channel.send(new ConfirmSelectOk());
        }
    }

    void onSelect(ClientChannel channel) {
        if (channel.confirms().isSelected()) {
            throw refused("cannot switch from confirm to tx mode");
        }
        channel.selectTransactions();
        channel.send(new TxSelectOk());
    }

    void onCommit(ClientChannel channel, TxCommit method) {
        Transaction transaction = transaction(channel);
        Steps.then(
                channel,
                method,
                store(channel, transaction),
                _ ->
                        Steps.then(
                                channel,
                                method,
                                settle(channel, transaction),
                                _ -> channel.send(new TxCommitOk())));
    }

    private CompletableFuture<Void> store(ClientChannel channel, Transaction transaction) {
        List<CompletableFuture<?>> steps = new ArrayList<>();
        List<Held> messages = transaction.takeMessages();
        Registration admission = NO_ADMISSION;
        try {
            admission = admitDelayed(channel, messages);
            messages.forEach(message -> steps.add(publish.commit(channel, message)));
        } finally {
            messages.forEach(message -> message.body().release());
            List<Registration> memory = messages.stream().map(Held::memory).toList();
            Registration admitted = admission;
            allOf(steps)
                    .whenComplete(
                            (_, _) -> {
                                admitted.close();
                                memory.forEach(Registration::close);
                            });
        }
        return allOf(steps);
    }

    /**
     * Decides on the quota of delayed bytes before anything is stored, so that it splits nothing.
     */
    private Registration admitDelayed(ClientChannel channel, List<Held> messages) {
        try {
            return messages.isEmpty()
                    ? NO_ADMISSION
                    : channel.connection().publisher().admitDelayed();
        } catch (RefusedException full) {
            if (messages.stream().anyMatch(it -> publish.isDelayed(channel, it))) {
                throw refused(full.refusal().message());
            }
            return NO_ADMISSION;
        }
    }

    private static CompletableFuture<Void> settle(ClientChannel channel, Transaction transaction) {
        List<CompletableFuture<?>> steps = new ArrayList<>();
        channel.settling();
        for (ChannelConsumer consumer : transaction.settle()) {
            steps.add(consumer.consumer().settled().toCompletableFuture());
        }
        channel.settled();
        return allOf(steps);
    }

    private static CompletableFuture<Void> allOf(List<CompletableFuture<?>> steps) {
        return CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new));
    }

    void onRollback(ClientChannel channel) {
        transaction(channel).rollback();
        channel.send(new TxRollbackOk());
    }

    private static Transaction transaction(ClientChannel channel) {
        Transaction transaction = channel.transaction();
        if (transaction == null) {
            throw refused("channel is not transactional");
        }
        return transaction;
    }

    private static AmqpException refused(String text) {
        return new AmqpException(ReplyCode.PRECONDITION_FAILED, text);
    }
}
