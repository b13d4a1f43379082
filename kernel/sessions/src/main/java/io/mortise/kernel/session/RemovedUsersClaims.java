// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.state.StateLog;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.security.Security;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * Turns the exclusive subscriptions of deleted users into ordinary ones, so that their claims end
 * and their backlogs stay. Confined to the registry's background executor.
 */
final class RemovedUsersClaims {
    private final StateLog<StoredSession> log;
    private final ExclusiveClaims claims;
    private final OfflineSessions offline;
    private final Security security;
    private final SessionMetadata metadata;
    private long checkedVersion = -1;

    RemovedUsersClaims(
            StateLog<StoredSession> log,
            ExclusiveClaims claims,
            OfflineSessions offline,
            Security security,
            SessionMetadata metadata) {
        this.log = log;
        this.claims = claims;
        this.offline = offline;
        this.security = security;
        this.metadata = metadata;
    }

    /** Ends the claims. A session whose connection is still closing is left to the next call. */
    void check() {
        long version = security.version();
        if (version == checkedVersion || !log.readable()) {
            return;
        }
        boolean found = false;
        for (String key : claims.holders(_ -> true)) {
            if (!log.with(key, this::events).isEmpty()) {
                found = true;
                offline.changeIfIdle(key, this::events);
            }
        }
        checkedVersion = found ? checkedVersion : version;
    }

    private List<ByteBuf> events(@Nullable StoredSession stored) {
        if (stored == null || !metadata.isRemoved(stored.principal)) {
            return List.of();
        }
        return stored.subscriptions.values().stream()
                .filter(Subscription::exclusive)
                .map(it -> SessionEvents.subscribed(withoutClaim(it), Map.of()))
                .toList();
    }

    private static Subscription withoutClaim(Subscription it) {
        return new Subscription(
                it.filter(),
                it.maximumQos(),
                it.noLocal(),
                it.retainAsPublished(),
                it.retainHandling(),
                it.identifier());
    }
}
