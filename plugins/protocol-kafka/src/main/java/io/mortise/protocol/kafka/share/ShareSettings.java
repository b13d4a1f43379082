// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import io.mortise.spi.queue.QueueOptions;

import org.jspecify.annotations.Nullable;

/**
 * The configs of a share group that control record delivery.
 *
 * @param lockMillis the duration of a record's acquisition lock
 * @param deliveryLimit the maximum number of deliveries of a record
 * @param maxLocks the maximum number of records that all members together may hold in one partition
 * @param renews whether a lock may be renewed
 * @param readsUncommitted whether records of open and aborted transactions are delivered
 * @param deadLetters null if the group has no dead-letter topic
 */
public record ShareSettings(
        int lockMillis,
        int deliveryLimit,
        int maxLocks,
        boolean renews,
        boolean readsUncommitted,
        @Nullable DeadLetterTopic deadLetters) {
    /**
     * Converts the settings to queue options, whose limit counts redeliveries instead of
     * deliveries.
     */
    QueueOptions options() {
        return QueueOptions.DEFAULT
                .withAcknowledgeWithin(lockMillis)
                .withDeliveryLimit(deliveryLimit - 1)
                .withMaxInFlight(maxLocks)
                .withKeepsDead(deadLetters != null);
    }

    /**
     * Returns how many records a response may have if it includes a record that was delivered
     * before. From half of the delivery limit on, each attempt halves the response, and the last
     * attempt delivers the record alone. A record that crashes its consumer therefore cannot use up
     * the attempts of other records.
     */
    int maxRecords(int requested, int earlierDeliveries) {
        if (earlierDeliveries + 1 >= deliveryLimit) {
            return 1;
        }
        int halvings = earlierDeliveries + 1 - Math.max(2, Math.ceilDiv(deliveryLimit, 2));
        return Math.max(1, requested >> Math.max(0, halvings));
    }
}
