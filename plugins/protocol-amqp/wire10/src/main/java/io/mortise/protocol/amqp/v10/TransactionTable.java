// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.v10.message.ConditionException;

import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.transactions.TransactionErrors;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** The undischarged transactions of a connection, by their ids. */
final class TransactionTable {
    private final Map<Long, LocalTransaction> transactions = new HashMap<>();
    private long lastId;

    /** Adds a transaction, and returns its id. */
    Binary add(LocalTransaction transaction) {
        transactions.put(++lastId, transaction);
        return new Binary(ByteBuffer.allocate(Long.BYTES).putLong(lastId).array());
    }

    /** Returns a transaction, or throws if the id is unknown. */
    LocalTransaction get(@Nullable Binary id) {
        LocalTransaction transaction = transactions.get(number(id));
        if (transaction == null) {
            throw new ConditionException(
                    TransactionErrors.UNKNOWN_ID,
                    "the transaction does not exist, or is discharged");
        }
        return transaction;
    }

    void remove(Binary id) {
        transactions.remove(number(id));
    }

    /** Prevents the commit of the transaction that a delivery's state names, if it names one. */
    void fail(@Nullable DeliveryState state, ConditionException cause) {
        LocalTransaction transaction =
                state instanceof TransactionalState it
                        ? transactions.get(number(it.getTxnId()))
                        : null;
        if (transaction != null) {
            transaction.fail(cause);
        }
    }

    private static long number(@Nullable Binary id) {
        return id == null || id.getLength() != Long.BYTES
                ? 0
                : ByteBuffer.wrap(id.asByteArray()).getLong();
    }
}
