// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

/**
 * A request to end a subscription.
 *
 * @param filter the filter of the subscription
 * @param asWritten the filter with the protocol's prefixes. A subscription with this text ends too,
 *     because a release that did not know the prefix may have stored it
 * @param replay true if the client names a subscription that it requested with a replay
 */
public record Unsubscription(AddressFilter filter, AddressFilter asWritten, boolean replay) {
    /** Creates a request for a filter without a prefix. */
    public Unsubscription(AddressFilter filter) {
        this(filter, filter, false);
    }
}
