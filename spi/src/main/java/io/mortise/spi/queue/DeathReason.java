// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

/**
 * The reason why a message became dead, which means that it left its queue without being
 * acknowledged.
 */
public enum DeathReason {
    /** A consumer called {@link QueueConsumer#reject}. */
    REJECTED,
    /** The message expired while it was waiting. */
    EXPIRED,
    /** The queue was full. */
    OVERFLOW,
    /** The message was returned to the queue more often than the delivery limit allows. */
    DELIVERY_LIMIT
}
