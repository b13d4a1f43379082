// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

/**
 * Identifies a message that was leased with {@link QueueConsumer#lease}.
 *
 * @param token matches a lease whose token is the same or lower. Callers use a higher token for
 *     each delivery of a message, so that the holder of an earlier lease cannot change a later one
 */
public record QueueLease(int partition, long offset, long token) {
    /** The outcome with which a lease is ended. */
    public enum Outcome {
        /** The message is acknowledged and never delivered again. */
        ACKNOWLEDGED,
        /** The message becomes dead with {@link DeathReason#REJECTED}. */
        REJECTED,
        /**
         * The client did not receive the message. It is delivered again, and this attempt does not
         * count as a return.
         */
        UNDELIVERED
    }

    /** The result of a request to renew or end a lease. */
    public enum Result {
        /** The lease was renewed or ended. */
        APPLIED,
        /** The message had already been acknowledged or rejected. */
        ALREADY_SETTLED,
        /**
         * The lease does not exist: the message is waiting in the queue, or was delivered again.
         */
        EXPIRED
    }
}
