// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The users and rules, to be read and changed: for protocols in which clients administer them. What
 * a client asks for is the plugin's to judge first. Reads are from this node's image and never
 * block; stages complete on the metadata thread once what was asked for is committed, or fail with
 * a {@link io.mortise.spi.RefusedException}. Any thread.
 */
@ProviderType
public interface AccessControl {
    UserStore users();

    /**
     * A password as {@link UserStore.StoredUser} keeps it, or null if no authenticator that keeps
     * passwords is started. Slow on purpose: on no event loop.
     *
     * @param password borrowed
     */
    @Nullable String encode(byte[] password);

    /** All rules of a tenant, in order of id. */
    List<AccessRule> rules(TenantId tenant);

    /** The rules of all tenants, in no order. */
    default List<AccessRule> rules() {
        return rules(TenantId.DEFAULT); // of a broker with one tenant
    }

    /**
     * The rules, of either effect, that speak of a request as {@link Security#allowed} takes it.
     * Reads all rules: on no event loop.
     */
    default List<AccessRule> matching(
            Principal principal, String host, Operation operation, ResourceType type, String name) {
        return List.of(); // of a broker that judges by no rules
    }

    /** Why nothing can ever match a rule, in words for who wrote it; null if something can. */
    default @Nullable String fault(AccessRule rule) {
        return null;
    }

    /**
     * Takes rules away and adds others, all at once. One that is gone already, or is there already,
     * is no error.
     */
    CompletionStage<Void> change(Collection<AccessRule> removed, Collection<AccessRule> added);
}
