// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.RulePut;
import io.mortise.kernel.metadata.MetadataRecord.UserPut;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Principal;

import java.lang.ref.WeakReference;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The users who may still be logged in on this node by a listener's {@code tls.login}, so that they
 * can be revoked once a certificate may no longer name them. Entries are garbage collected like
 * those of {@link AdmittedUsers}. Thread-safe.
 */
final class CertifiedUsers {
    private final Map<Principal, WeakReference<Principal>> users = new WeakHashMap<>();
    private final Set<TenantId> tenants = new HashSet<>();

    /** Records a login, and returns the instance that must be passed to the protocol. */
    synchronized Principal intern(Principal user) {
        WeakReference<Principal> entry = users.get(user);
        Principal shared = entry == null ? null : entry.get();
        if (shared != null) {
            return shared;
        }
        tenants.add(user.tenant());
        users.put(user, new WeakReference<>(user));
        return user;
    }

    /** Forgets and returns the users whose certificates are refused because of a change. */
    synchronized Set<Principal> removeRefused(MetadataImage after, List<MetadataRecord> records) {
        if (users.isEmpty()) {
            return Set.of();
        }
        Set<Principal> refused = new HashSet<>();
        for (String name : namesIn(records)) {
            for (TenantId tenant : tenants) {
                var user = new Principal(tenant, name, false);
                if (users.containsKey(user) && !ExternalIdentities.mayBeCertified(user, after)) {
                    users.remove(user);
                    refused.add(user);
                }
            }
        }
        return refused;
    }

    /** Returns the names that the records store as users or give a rule to. */
    private static Set<String> namesIn(List<MetadataRecord> records) {
        Set<String> names = new HashSet<>();
        for (MetadataRecord record : records) {
            if (record instanceof UserPut user) {
                names.add(user.name());
            } else if (record instanceof RulePut rule
                    && rule.principal().startsWith(AccessRule.USER)) {
                names.add(rule.principal().substring(AccessRule.USER.length()));
            }
        }
        return names;
    }
}
