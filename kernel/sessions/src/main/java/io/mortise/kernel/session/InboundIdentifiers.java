// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.PublishCallback;
import io.netty.util.collection.IntObjectHashMap;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * The packet identifiers of exactly-once (QoS 2) publishes that the client has not released yet. A
 * retransmission of a pending publish completes together with the original. Confined to one event
 * loop.
 */
final class InboundIdentifiers {
    /** The state of one identifier. Its publish is pending while {@code waiting} is not null. */
    static final class Entry {
        private @Nullable List<PublishCallback> waiting;
    }

    private @Nullable IntObjectHashMap<Entry> entries;

    /** Adds an identifier whose publish has completed. */
    void add(int id) {
        entries().put(id, new Entry());
    }

    private IntObjectHashMap<Entry> entries() {
        IntObjectHashMap<Entry> all = entries;
        if (all == null) {
            all = new IntObjectHashMap<>();
            entries = all;
        }
        return all;
    }

    /**
     * Registers a publish.
     *
     * @return false if the identifier is already known; the callback then waits for the original
     *     publish, unless that is {@link #settled}, in which case the caller must complete it
     */
    boolean begin(int id, PublishCallback callback) {
        Entry entry = entries().get(id);
        if (entry == null) {
            entry = new Entry();
            entry.waiting = new ArrayList<>(1);
            entry.waiting.add(callback);
            entries().put(id, entry);
            return true;
        }
        if (entry.waiting != null) {
            entry.waiting.add(callback);
        }
        return false;
    }

    /** Returns true if the identifier is known and its publish has completed. */
    boolean settled(int id) {
        Entry entry = entries().get(id);
        return entry != null && entry.waiting == null;
    }

    /**
     * Completes a publish. The identifier of a refused publish is removed so that it can be
     * retried.
     */
    void end(int id, @Nullable Refusal refusal) {
        Entry entry = entries().get(id);
        if (entry == null || entry.waiting == null) {
            return;
        }
        List<PublishCallback> waiting = entry.waiting;
        entry.waiting = null;
        if (refusal != null) {
            entries().remove(id);
        }
        for (PublishCallback callback : waiting) {
            callback.completed(refusal);
        }
    }

    /** Returns the entry of an identifier, or null if there is none. */
    @Nullable Entry known(int id) {
        return entries == null ? null : entries.get(id);
    }

    /** Removes an identifier, unless it has been reused for another publish. */
    void forget(int id, Entry entry) {
        if (entry.equals(known(id))) {
            entries().remove(id);
        }
    }
}
