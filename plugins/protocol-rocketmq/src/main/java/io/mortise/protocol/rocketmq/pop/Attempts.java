// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.pop;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Remembers which unsettled messages each ordered poll received, by its attempt id. A client that
 * has missed a response repeats the id, and must not have to wait for the invisible time. Attempts
 * are kept in memory only. Thread-safe.
 */
final class Attempts {
    /** Beyond this number, the oldest deliveries are forgotten. */
    private static final int MAX_DELIVERIES = 4096;

    /** Longer ids are ignored. RocketMQ's clients use UUIDs. */
    private static final int MAX_ID_LENGTH = 128;

    /** See {@link Popped}. */
    record Delivery(String attemptId, Receipt receipt, int returns) {}

    private final SequencedMap<Receipt.Place, Delivery> deliveries = new LinkedHashMap<>();

    /** Records the messages of a response. */
    synchronized void add(String attemptId, List<Popped> messages) {
        boolean repeatable = !attemptId.isEmpty() && attemptId.length() <= MAX_ID_LENGTH;
        for (Popped message : messages) {
            Receipt receipt = message.receipt();
            deliveries.remove(receipt.place());
            if (repeatable) {
                deliveries.put(
                        receipt.place(), new Delivery(attemptId, receipt, message.returns()));
            }
        }
        // A whole attempt is forgotten at once, because repeating only its later messages would
        // reorder them.
        while (deliveries.size() > MAX_DELIVERIES) {
            String oldest = deliveries.firstEntry().getValue().attemptId;
            deliveries.values().removeIf(it -> it.attemptId.equals(oldest));
        }
    }

    /** Returns the deliveries of an attempt, in the order of its response. */
    synchronized List<Delivery> find(String attemptId) {
        return attemptId.isEmpty()
                ? List.of()
                : deliveries.values().stream()
                        .filter(it -> it.attemptId.equals(attemptId))
                        .toList();
    }

    /** Forgets the delivery of a message, unless it is later than the receipt. */
    synchronized void remove(Receipt receipt) {
        deliveries.computeIfPresent(
                receipt.place(),
                (_, known) -> known.receipt.popMillis() > receipt.popMillis() ? known : null);
    }
}
