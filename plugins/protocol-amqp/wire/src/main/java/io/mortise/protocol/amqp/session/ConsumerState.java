// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

/**
 * A snapshot of a consumer, for the administration.
 *
 * @param channel the number of its channel or session
 * @param tag the consumer tag or link name; empty for basic.get
 * @param prefetch the effective limit of unsettled deliveries, or 0 for none
 * @param idleMillis the time for which it has held messages without settling one
 */
public record ConsumerState(
        int channel,
        String tag,
        String queue,
        ConsumerTerms terms,
        int prefetch,
        boolean active,
        int unsettled,
        long idleMillis) {
    /** Returns false for the internal consumer of basic.get. */
    public boolean isSubscribed() {
        return !tag.isEmpty();
    }
}
