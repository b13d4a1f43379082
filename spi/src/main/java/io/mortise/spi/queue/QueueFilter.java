// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;

/**
 * Selects the messages that a queue receives. A message must match the address filter and, if there
 * is a selector, its headers must satisfy the selector.
 */
public record QueueFilter(AddressFilter addresses, @Nullable Selector selector) {
    /** Creates a filter without a selector. */
    public QueueFilter(AddressFilter addresses) {
        this(addresses, null);
    }
}
