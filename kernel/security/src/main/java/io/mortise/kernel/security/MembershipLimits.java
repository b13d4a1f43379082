// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;

import java.util.HashMap;
import java.util.Map;

/**
 * Counts and limits the memberships that come from logins. All tenants share twice the limit, and
 * each may grow while it has less than is free. One tenant alone thus reaches the limit, and leaves
 * as much for the others. Thread-safe.
 */
final class MembershipLimits {
    /** The maximum combined length of one tenant's definitions, in characters. */
    private static final long MAX_LENGTH = 32 << 20;

    private record Use(int users, long length) {
        static final Use NONE = new Use(0, 0);

        Use plus(Use other) {
            return new Use(users + other.users, length + other.length);
        }
    }

    private final int maxUsers;
    private final Map<TenantId, Use> tenants = new HashMap<>();
    private Use total = Use.NONE;

    MembershipLimits(int maxUsers) {
        this.maxUsers = maxUsers;
    }

    /** Counts added memberships, or removed ones if the numbers are negative. */
    synchronized void add(TenantId tenant, int users, long length) {
        var added = new Use(users, length);
        total = total.plus(added);
        tenants.merge(tenant, added, Use::plus);
        tenants.remove(tenant, Use.NONE);
    }

    synchronized int users() {
        return total.users;
    }

    /** Returns true below half of the limits. */
    synchronized boolean hasSpareRoom() {
        return total.users < maxUsers / 2 && total.length < MAX_LENGTH / 2;
    }

    /** Throws a {@link RefusedException} if the tenant has no room for another membership. */
    synchronized void requireRoom(TenantId tenant) {
        Use own = tenants.getOrDefault(tenant, Use.NONE);
        if (own.users >= 2L * maxUsers - total.users
                || own.length >= 2 * MAX_LENGTH - total.length) {
            throw new RefusedException(
                    Reason.QUOTA_EXCEEDED,
                    "the groups cannot be stored: the limit is %d users or %d MB for a tenant, and less if others have many. Unused entries expire after 10 to 20 minutes"
                            .formatted(maxUsers, MAX_LENGTH >> 20));
        }
    }
}
