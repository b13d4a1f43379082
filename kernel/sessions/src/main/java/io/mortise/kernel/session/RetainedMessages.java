// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.session.StoredSession.RetainedPlace;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/** Looks up retained messages, on this node or on the active one. Thread-safe. */
interface RetainedMessages {
    /**
     * Finds a page of the messages that match a filter. The search finds all messages appended
     * before its first page was requested, unless they are replaced before it reaches them.
     *
     * @param from the end of the previous page; null for the first page
     * @param later receives the page on the event loop if this method has returned null
     */
    RetainedIndex.@Nullable Page matching(
            TenantId tenant,
            AddressFilter filter,
            @Nullable String from,
            LoopTurn turn,
            Consumer<RetainedIndex.Page> later);

    /** Returns the message at a place, or null if it is known to be replaced. */
    @Nullable RetainedMessage at(TenantId tenant, RetainedPlace place);

    /**
     * Returns the current version of a {@code $SYS} message, or one that {@link #load} completes.
     */
    RetainedMessage current(TenantId tenant, RetainedMessage message);

    /** Reads the bytes of messages that are not in memory: see {@link RetainedCache#load}. */
    void load(List<RetainedMessage> messages, LoopTurn turn, RetainedCache.Callback callback);
}
