// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.delivery.LoopTurn;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Looks retained messages up. Any thread. */
interface RetainedMessages {
    /**
     * Returns a page of the messages that a filter matches. The search finds all that were appended
     * before its first page was asked for, unless they are replaced before it comes to them.
     *
     * @param from where the page before ended; null for the first page
     */
    RetainedIndex.Page matching(TenantId tenant, AddressFilter filter, @Nullable String from);

    /** What an address retains, which may be that it was cleared; null if nothing is known. */
    @Nullable RetainedMessage at(TenantId tenant, String address);

    /** Reads the bytes of messages that are not in memory: see {@link RetainedCache#load}. */
    void load(List<RetainedMessage> messages, LoopTurn turn, RetainedCache.Callback callback);
}
