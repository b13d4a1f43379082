// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage.UserKey;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Supplier;

/**
 * Decides which users of the default tenant may enter another one. Users who are not stored can
 * have one name in two tenants, and rules cannot tell such namesakes apart. Thread-safe.
 */
final class TenantEntry {
    /** The cluster resource that admits a user of the default tenant to a virtual host. */
    private static final String VIRTUAL_HOST = "vhost";

    private final Metadata metadata;
    private final Tenants tenants;
    private final Memberships memberships;
    private final ExternalTenants externalTenants;
    private final Security security;
    private final Supplier<RuleBook> rules;

    TenantEntry(
            Metadata metadata,
            Memberships memberships,
            ExternalTenants externalTenants,
            Security security,
            Supplier<RuleBook> rules) {
        this.metadata = metadata;
        this.tenants = new Tenants(metadata);
        this.memberships = memberships;
        this.externalTenants = externalTenants;
        this.security = security;
        this.rules = rules;
    }

    /**
     * Returns the client's principal in a tenant, or null. The rule that admits it is one on a
     * user, because {@code --resource all} gives ordinary clients every right on the cluster.
     */
    @Nullable Principal enter(Principal client, String host, TenantId tenant) {
        if (client.tenant().equals(tenant)) {
            return client;
        }
        if (!client.tenant().equals(TenantId.DEFAULT) || hasNamesake(client, tenant)) {
            return null;
        }
        var there = new Principal(tenant, client.name(), client.anonymous());
        boolean needsRule = tenants.isIsolated(tenant) || mayGetRightsOfNamesake(there);
        return !needsRule
                        || security.allowed(
                                client, host, Operation.READ, ResourceType.USER, "@" + tenant)
                ? there
                : null;
    }

    /**
     * Returns true if a visitor's name has rights that may be meant for a user of the tenant who
     * has not logged in yet. A stored user's name is unique. A permission for the virtual host is
     * meant for a visitor, because the tenant's own users need none. So are all rights in a tenant
     * whose own users must be stored.
     */
    private boolean mayGetRightsOfNamesake(Principal visitor) {
        if (visitor.isBroker()
                || visitor.anonymous()
                || !externalTenants.contains(visitor.tenant())
                || metadata.image().users().find(new UserKey(TenantId.DEFAULT, visitor.name()))
                        != null) {
            return false;
        }
        List<AccessRule> grants = rules.get().grantsByName(visitor);
        return !grants.isEmpty()
                && grants.stream()
                        .noneMatch(
                                it ->
                                        it.resourceType() == ResourceType.CLUSTER
                                                && it.pattern().equals(VIRTUAL_HOST));
    }

    /**
     * Returns true if a known user of another tenant has the client's name, and groups or rules of
     * its own. The client cannot enter that tenant: its principal there would equal that user's,
     * and so get these rights.
     */
    boolean hasNamesake(Principal client, TenantId tenant) {
        if (client.tenant().equals(tenant)) {
            return false;
        }
        var namesake = new Principal(tenant, client.name(), client.anonymous());
        Membership membership = memberships.find(namesake);
        return membership != null
                && (!membership.groups().isEmpty() || rules.get().names(namesake));
    }

    /** Returns true if a user of the default tenant could get this user's rules by its name. */
    boolean sharesRulesWithNamesake(Principal user) {
        return !user.tenant().equals(TenantId.DEFAULT) && rules.get().names(user);
    }
}
