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
    /** Why a lease is ended. */
    public enum Outcome {
        /** The message is never delivered again. */
        ACKNOWLEDGED,
        /** The message is dead ({@link DeathReason#REJECTED}). */
        REJECTED,
        /** The client did not get the message. It is delivered again, and no return is counted. */
        UNDELIVERED
    }

    /** The result of a request to renew or end a lease. */
    public enum Result {
        /** The lease was renewed or ended. */
        APPLIED,
        /** The message was acknowledged or rejected before. */
        ALREADY_SETTLED,
        /** There is no such lease: the message waits, or was delivered again. */
        EXPIRED
    }
}
