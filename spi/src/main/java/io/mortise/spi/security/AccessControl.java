// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Reads and changes users and access rules, for protocols through which clients administer them.
 * The plugin must authorize each client request before it calls these methods.
 *
 * <p>Methods may be called from any thread. Reads use this node's image of the metadata and never
 * block. Stages complete on the metadata thread once the change is committed, or fail with a {@link
 * io.mortise.spi.RefusedException}.
 */
@ProviderType
public interface AccessControl {
    UserStore users();

    /**
     * Encodes a password as the credential of a {@link UserStore.StoredUser}. Returns null if no
     * authenticator that stores passwords is running. This is deliberately slow and must not be
     * called on an event loop.
     *
     * @param password borrowed for the duration of the call
     */
    @Nullable String encode(byte[] password);

    /** Returns all rules of a tenant, ordered by id. */
    List<AccessRule> rules(TenantId tenant);

    /** Returns the rules of all tenants, in no particular order. */
    List<AccessRule> rules();

    /** Returns the groups of a user, whose {@link AccessRule#GROUP} rules apply to it. */
    List<String> groups(Principal user);

    /**
     * Returns the allow and deny rules that match a request. The parameters are those of {@link
     * Security#allowed}. This scans all rules and must not be called on an event loop.
     */
    List<AccessRule> matching(
            Principal principal, String host, Operation operation, ResourceType type, String name);

    /**
     * Returns an explanation for the rule's author if the rule can never match a request, or null
     * if it can.
     */
    @Nullable String fault(AccessRule rule);

    /**
     * Returns the isolated tenants, which are those that an operator has created explicitly. This
     * scans the metadata and must not be called on an event loop.
     */
    Set<TenantId> isolatedTenants();

    /** Returns true if the tenant is one of the {@link #isolatedTenants}. */
    boolean isIsolated(TenantId tenant);

    /**
     * Returns the principal as which a client acts in a tenant, or null if it may not enter the
     * tenant. Every client may enter its own tenant. A user of the default tenant may also enter
     * others, and isolated ones only if a rule of the default tenant allows that. What the client
     * may do there is decided by the rules of the entered tenant.
     *
     * @param host the client's address
     */
    @Nullable Principal enter(Principal client, String host, TenantId tenant);

    /**
     * Returns true if a user of the client's tenant has a right to administer the broker that the
     * client lacks, as a user of a higher role has. The client must then not create, change or
     * remove that user or its rules. This must not be called on an event loop.
     *
     * @param host the client's address
     * @param user the name of a user, who need not be stored
     */
    boolean isOutrankedBy(Principal client, String host, String user);

    /**
     * Removes and adds rules atomically. Removing a rule that does not exist, or adding one that
     * exists, is not an error. The stage fails if no user and no rule would remain.
     */
    CompletionStage<Void> change(Collection<AccessRule> removed, Collection<AccessRule> added);
}
