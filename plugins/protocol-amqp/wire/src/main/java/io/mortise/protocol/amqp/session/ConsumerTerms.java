// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.codec.FieldTable;

/**
 * What a consumer asked for.
 *
 * @param settles whether the client acknowledges
 * @param prefetch how many messages it may have unsettled; 0: any number
 * @param exclusive whether it is the only one
 * @param timeoutMillis to acknowledge within, whatever the queue says; -1: as the queue says
 */
public record ConsumerTerms(
        boolean settles,
        int prefetch,
        boolean exclusive,
        long timeoutMillis,
        FieldTable arguments) {
    /** Of one that takes messages one by one. */
    public static ConsumerTerms taking(boolean settles) {
        return new ConsumerTerms(settles, 0, false, -1, FieldTable.EMPTY);
    }
}
