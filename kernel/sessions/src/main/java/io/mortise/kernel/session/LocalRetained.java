// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.session.StoredSession.RetainedPlace;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Serves {@code $SYS} addresses from memory, and all others from the store. Thread-safe. */
record LocalRetained(SysTopics sys, RetainedStore stored) implements RetainedMessages {
    static boolean isSys(String text) {
        return text.startsWith("$SYS/");
    }

    RetainedIndex.Page matching(TenantId tenant, AddressFilter filter, @Nullable String from) {
        return isSys(filter.text())
                ? sys.match(tenant, filter, from)
                : stored.matching(tenant, filter, from);
    }

    @Override
    public RetainedIndex.Page matching(
            TenantId tenant,
            AddressFilter filter,
            @Nullable String from,
            LoopTurn turn,
            Consumer<RetainedIndex.Page> later) {
        return matching(tenant, filter, from);
    }

    /** Returns the entry of an address, which may be a tombstone, or null if there is none. */
    @Nullable RetainedMessage at(TenantId tenant, String address) {
        return isSys(address) ? sys.get(tenant, address) : stored.at(tenant, address);
    }

    @Override
    public @Nullable RetainedMessage at(TenantId tenant, RetainedPlace place) {
        RetainedMessage now = at(tenant, place.address());
        return now != null
                        && !now.cleared()
                        && now.isAt(place.partition(), place.epoch(), place.offset())
                ? now
                : null;
    }

    @Override
    public RetainedMessage current(TenantId tenant, RetainedMessage message) {
        return Objects.requireNonNullElse(at(tenant, message.address()), message);
    }

    @Override
    public void load(
            List<RetainedMessage> messages, LoopTurn turn, RetainedCache.Callback callback) {
        stored.load(messages, turn, callback);
    }
}
