// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Principal;

import java.util.List;

/** What sessions need to know of the broker's metadata. Thread-safe and non-blocking. */
public interface SessionMetadata {
    /** The metadata of a single node without users and rules. */
    SessionMetadata EMPTY =
            new SessionMetadata() {
                @Override
                public List<AccessRule> readRules(Principal user) {
                    return List.of();
                }

                @Override
                public boolean isRemoved(Principal user) {
                    return false;
                }

                @Override
                public long limit(TenantId tenant, Quota quota) {
                    return Long.MAX_VALUE;
                }

                @Override
                public boolean limitsSessions() {
                    return false;
                }

                @Override
                public boolean isIsolated(TenantId tenant) {
                    return false;
                }

                @Override
                public int lostEpoch() {
                    return -1;
                }

                @Override
                public boolean marksNewSessions() {
                    return true;
                }

                @Override
                public boolean allowsHiddenQueues() {
                    return true;
                }
            };

    /** Returns the rules that allow or deny a user to read topics. */
    List<AccessRule> readRules(Principal user);

    /** Returns true if the user has been deleted. */
    boolean isRemoved(Principal user);

    /** The quotas that {@link TenantState} enforces. */
    enum Quota {
        SESSIONS,
        RETAINED_MESSAGES,
        RETAINED_BYTES
    }

    /** Returns a tenant's quota, or {@link Long#MAX_VALUE} if it has none. */
    long limit(TenantId tenant, Quota quota);

    /** Returns true if any tenant has a quota of sessions. */
    boolean limitsSessions();

    /** Returns true for a tenant that was created with {@code tenant create}. */
    boolean isIsolated(TenantId tenant);

    /** Returns the last leader epoch whose end a restore or a recovery may have lost, or -1. */
    int lostEpoch();

    /** Returns true if the feature level allows new sessions to store the lost epoch. */
    boolean marksNewSessions();

    /** Returns true if the feature level allows queues whose names have the hidden prefix. */
    boolean allowsHiddenQueues();
}
