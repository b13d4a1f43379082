// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.codec.FieldTable;

/**
 * The options that a consumer requested.
 *
 * @param settles whether the client acknowledges deliveries
 * @param prefetch the maximum number of unsettled deliveries, or 0 for unlimited
 * @param exclusive whether it must be the queue's only consumer
 * @param timeoutMillis the acknowledgement timeout, or -1 to use the queue's
 */
public record ConsumerTerms(
        boolean settles,
        int prefetch,
        boolean exclusive,
        long timeoutMillis,
        FieldTable arguments) {
    /** Returns the options of the internal consumer of basic.get. */
    public static ConsumerTerms taking(boolean settles) {
        return new ConsumerTerms(settles, 0, false, -1, FieldTable.EMPTY);
    }
}
