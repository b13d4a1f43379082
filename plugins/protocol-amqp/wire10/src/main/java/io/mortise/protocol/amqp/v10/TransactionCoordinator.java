// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.protocol.amqp.v10.message.FieldConversion;
import io.mortise.spi.RefusedException;

import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Declared;
import org.apache.qpid.protonj2.types.transactions.Discharge;
import org.apache.qpid.protonj2.types.transactions.TransactionErrors;
import org.apache.qpid.protonj2.types.transactions.TxnCapability;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Declares and discharges the local transactions of one control link (AMQP 1.0, 4.2 and 4.3). */
final class TransactionCoordinator implements ReceivingLink.Receiver {
    private static final int MAX_TRANSACTIONS = 64;

    private final ReceivingLink link;
    private final TransactionTable table;
    private final Map<LocalTransaction, Binary> open = new LinkedHashMap<>();
    private int committing;

    private TransactionCoordinator(ReceivingLink link) {
        this.link = link;
        this.table = link.connection().transactions();
    }

    static void attach(ReceivingLink link, Coordinator wanted) {
        if (Stream.of(TxnCapability.DISTRIBUTED_TXN, TxnCapability.PROMOTABLE_TXN)
                .anyMatch(
                        it -> FieldConversion.contains(wanted.getCapabilities(), it.toString()))) {
            throw distributed();
        }
        link.open(
                new Coordinator()
                        .setCapabilities(
                                TxnCapability.LOCAL_TXN,
                                TxnCapability.MULTI_TXNS_PER_SSN,
                                TxnCapability.MULTI_SSNS_PER_TXN),
                new TransactionCoordinator(link));
    }

    private static ConditionException distributed() {
        return ConditionException.notImplemented("distributed (XA) transactions");
    }

    @Override
    public void receive(IncomingDelivery request) {
        if (request.isSettled()) {
            throw new ConditionException(
                    AmqpError.ILLEGAL_STATE, "a request to the coordinator must not be settled");
        }
        switch (request.parse().value()) {
            case Declare declare -> declare(request, declare);
            case Discharge discharge -> discharge(request, discharge);
            case null, default ->
                    throw ConditionException.invalid(
                            "the coordinator accepts only declare and discharge");
        }
    }

    private void declare(IncomingDelivery request, Declare declare) {
        if (declare.getGlobalId() != null) {
            throw distributed();
        }
        if (open.size() + committing >= MAX_TRANSACTIONS) {
            throw new ConditionException(
                    AmqpError.RESOURCE_LIMIT_EXCEEDED,
                    "a control link has at most " + MAX_TRANSACTIONS + " transactions at once");
        }
        if (!open.isEmpty()) {
            link.connection()
                    .loop()
                    .usage()
                    .admit("a further transaction", ReplyCode.RESOURCE_ERROR);
        }
        var transaction = new LocalTransaction(link.connection());
        Binary id = table.add(transaction);
        open.put(transaction, id);
        link.settle(request, new Declared().setTxnId(id));
    }

    private void discharge(IncomingDelivery request, Discharge discharge) {
        LocalTransaction transaction = table.get(discharge.getTxnId());
        if (open.remove(transaction) == null) {
            throw new ConditionException(
                    TransactionErrors.UNKNOWN_ID,
                    "the transaction belongs to another control link");
        }
        table.remove(discharge.getTxnId());
        if (discharge.getFail()) {
            transaction.rollback();
            link.settle(request, Accepted.getInstance());
            return;
        }
        committing++;
        link.connection().underWay().begin();
        request.releaseMemory();
        transaction
                .commit()
                .whenComplete(
                        (_, failure) -> {
                            link.connection().guard(() -> committed(request, failure));
                            link.connection().underWay().end();
                        });
    }

    private void committed(IncomingDelivery request, @Nullable Throwable failure) {
        committing--;
        Throwable cause = failure == null ? null : ConditionException.unwrap(failure);
        if (cause == null) {
            link.settle(request, Accepted.getInstance());
        } else if (cause instanceof ConditionException
                || cause instanceof AmqpException
                || cause instanceof RefusedException) {
            ConditionException error = ConditionException.of(cause);
            // Qpid JMS reports the standard condition as "in doubt", and any other as a rollback.
            link.reject(
                    request,
                    error.reworded(
                            link.connection().isQpidJms()
                                    ? error.condition()
                                    : TransactionErrors.TRANSACTION_ROLLBACK,
                            "the transaction was rolled back: " + error.getMessage()));
        } else { // Clients take a rejection for a rollback, and would repeat a transaction that may
            // have committed.
            link.connection()
                    .close(
                            new AmqpException(
                                    ReplyCode.CONNECTION_FORCED,
                                    "the outcome of a commit is unknown: " + cause.getMessage()));
        }
    }

    @Override
    public void close() {
        open.forEach(
                (transaction, id) -> {
                    table.remove(id);
                    transaction.rollback();
                });
        open.clear();
    }
}
