// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.Principal;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * The users who may still be logged in on this node, so that the deletion of a tenant can revoke
 * those that the metadata does not list. Thread-safe.
 *
 * <p>Protocols do not report the end of a login. All logins of a user therefore share one
 * principal, whose entry is garbage collected when no connection or session refers to it.
 */
final class AdmittedUsers {
    private final Map<Principal, WeakReference<Principal>> users = new WeakHashMap<>();

    /** Records a login, and returns the instance that must be passed to the protocol. */
    Principal intern(Principal user) {
        if (user.tenant().equals(TenantId.DEFAULT)) {
            return user; // This tenant cannot be deleted.
        }
        synchronized (this) {
            WeakReference<Principal> entry = users.get(user);
            Principal shared = entry == null ? null : entry.get();
            if (shared != null) {
                return shared;
            }
            users.put(user, new WeakReference<>(user));
            return user;
        }
    }

    synchronized List<Principal> of(TenantId tenant) {
        return users.keySet().stream().filter(it -> it.tenant().equals(tenant)).toList();
    }
}
