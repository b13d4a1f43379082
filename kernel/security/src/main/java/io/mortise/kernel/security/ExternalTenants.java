// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.TenantId;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The tenants in which an authenticator or a listener can name a user who is not stored. A tenant
 * is never removed, because such users stay connected when their authenticator stops. Thread-safe.
 */
public final class ExternalTenants {
    private final Runnable changed;
    private final Set<TenantId> tenants = ConcurrentHashMap.newKeySet();
    private volatile boolean all;
    private volatile boolean complete;

    ExternalTenants(Runnable changed) {
        this.changed = changed;
    }

    /**
     * Declares that every authenticator and listener of the broker is reported here. Until then,
     * all tenants count. A node of a cluster cannot declare it, because it does not know the
     * configuration of the others.
     */
    public void markComplete() {
        complete = true;
        changed.run();
    }

    /** Records that a listener names users of a tenant. */
    public void add(TenantId tenant) {
        if (tenants.add(tenant)) {
            changed.run();
        }
    }

    /** Records that an authenticator may name users of any tenant. */
    public void addAll() {
        all = true;
        changed.run();
    }

    boolean contains(TenantId tenant) {
        return !complete || all || tenants.contains(tenant);
    }
}
