// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.v10.message.ConditionException;

import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Disposition;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The deliveries of a session that the client has not settled. Their ids do not wrap around; the
 * lower 32 bits are sent.
 */
final class UnsettledDeliveries {
    private static final int MAX_DELIVERIES = 1_000_000;

    private final NavigableMap<Long, SentDelivery> deliveries = new TreeMap<>();
    private long nextId;

    long nextId() {
        return nextId++;
    }

    boolean isFull() {
        return deliveries.size() >= MAX_DELIVERIES;
    }

    void add(SentDelivery delivery) {
        deliveries.put(delivery.id(), delivery);
    }

    void remove(SentDelivery delivery) {
        deliveries.remove(delivery.id());
    }

    /**
     * Returns the id that is nearest to {@code nextId} among those with the given lower 32 bits.
     */
    static long expand(long serial, long nextId) {
        int distance = (int) serial - (int) nextId;
        return nextId + distance;
    }

    void onDisposition(Disposition disposition, TransactionTable transactions) {
        DeliveryState state = disposition.getState();
        Outcome outcome =
                state instanceof TransactionalState it
                        ? it.getOutcome()
                        : state instanceof Outcome it ? it : null;
        if (outcome == null && !disposition.getSettled()) {
            return;
        }
        long first = expand(disposition.getFirst(), nextId);
        long last = disposition.hasLast() ? expand(disposition.getLast(), nextId) : first;
        if (last < first) {
            throw ConditionException.invalid(
                    "the last delivery of a disposition precedes the first");
        }
        List<SentDelivery> found = between(first, last);
        if (state instanceof TransactionalState && found.size() <= last - first) {
            transactions.fail(
                    state,
                    new ConditionException(
                            AmqpError.ILLEGAL_STATE,
                            "a message that it acknowledges no longer belongs to its consumer"));
        }
        for (SentDelivery delivery : found) {
            try {
                delivery.onDisposition(outcome, disposition.getSettled(), state);
            } catch (ConditionException e) {
                transactions.fail(state, e);
                delivery.link().fail(e);
            }
        }
    }

    private List<SentDelivery> between(long first, long last) {
        if (first == last) { // Most clients settle each delivery separately.
            SentDelivery only = deliveries.get(first);
            return only == null ? List.of() : List.of(only);
        }
        return List.copyOf(deliveries.subMap(first, true, last, true).values());
    }
}
