// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import io.mortise.spi.queue.QueueOptions;

/**
 * The configs of a share group that govern its records.
 *
 * @param lockMillis for how long a member has a record
 * @param deliveryLimit how often a record is delivered at most
 * @param maxLocks how many records of one partition all members may have
 * @param renews whether a lock may be renewed
 */
public record ShareSettings(int lockMillis, int deliveryLimit, int maxLocks, boolean renews) {
    /** The same in a queue's terms, which count returns, not deliveries. */
    QueueOptions options() {
        return QueueOptions.DEFAULT
                .withAcknowledgeWithin(lockMillis)
                .withDeliveryLimit(deliveryLimit - 1)
                .withMaxInFlight(maxLocks);
    }
}
