// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Looks up retained messages. Thread-safe. */
interface RetainedMessages {
    /**
     * Returns a page of the messages that match a filter. The search finds all messages appended
     * before its first page was requested, unless they are replaced before it reaches them.
     *
     * @param from the end of the previous page; null for the first page
     */
    RetainedIndex.Page matching(TenantId tenant, AddressFilter filter, @Nullable String from);

    /** Returns the entry of an address, which may be a tombstone, or null if there is none. */
    @Nullable RetainedMessage at(TenantId tenant, String address);

    /** Reads the bytes of messages that are not in memory: see {@link RetainedCache#load}. */
    void load(List<RetainedMessage> messages, LoopTurn turn, RetainedCache.Callback callback);
}
