// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import java.util.List;
import java.util.Set;

/**
 * What the publisher and the consumer of one topic observed, and what the topic held at the end.
 * Times are values of {@link System#nanoTime}.
 *
 * @param sends the publisher's calls in the order in which they began, each with a unique value
 * @param deliveries the messages in the order in which the consumer received them
 * @param stored the committed records of the topic, in offset order within each partition
 */
record History(
        String name,
        Set<Guarantee> guarantees,
        List<Send> sends,
        List<Delivery> deliveries,
        List<Stored> stored) {
    /** The value of an offset or a transaction number that is unknown or does not apply. */
    static final int NONE = -1;

    History {
        guarantees = Set.copyOf(guarantees);
        sends = List.copyOf(sends);
        deliveries = List.copyOf(deliveries);
        stored = List.copyOf(stored);
    }

    /** The guarantees that only some protocols and clients give. */
    enum Guarantee {
        /** Each partition stores acknowledged messages in the order in which they were sent. */
        STORED_IN_ORDER,
        /** No message is stored twice. */
        STORED_ONCE,
        /** Acknowledged messages of a partition are first delivered in the order of sending. */
        DELIVERED_IN_ORDER,
        /** No message is delivered twice. */
        DELIVERED_ONCE,
        /** The consumer runs during the faults, and receives new messages after each. */
        DELIVERED_LIVE
    }

    enum Outcome {
        /** The broker acknowledged the message, or the commit of its transaction. */
        DONE,
        /** The broker refused the message, or the publisher aborted its transaction. */
        REFUSED,
        /** The message may or may not have been stored. */
        UNKNOWN
    }

    /**
     * @param transaction the number that all sends of one transaction share, or {@link #NONE}
     * @param offset the offset in the acknowledgement, or {@link #NONE}
     * @param endNanos the time of the outcome; equal to {@code startNanos} while there is none
     */
    record Send(
            String value,
            int partition,
            int transaction,
            Outcome outcome,
            long offset,
            long startNanos,
            long endNanos) {}

    /**
     * @param offset the record's offset, or {@link #NONE} if the protocol does not show it
     * @param settled true if the broker confirmed the consumer's acknowledgement or offset commit
     *     before the consumer asked for more messages
     */
    record Delivery(String value, int partition, long offset, boolean settled, long nanos) {}

    record Stored(String value, int partition, long offset) {}

    /** A fault that was in effect at the given time. */
    record Fault(String description, long nanos) {}
}
