// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.Role;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.StoredCredential;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Removes a stored user, or changes its credential, role and groups, in one command, so that the
 * user never has a mixture of its old and new rights. Not thread-safe.
 */
public final class UserChange {
    private final Metadata metadata;
    private final Memberships memberships;
    private final SigningSecretGuard guard;
    private final Principal user;
    private final List<Metadata.Decision<Void>> steps = new ArrayList<>();

    UserChange(
            Metadata metadata, Memberships memberships, SigningSecretGuard guard, Principal user) {
        this.guard = guard;
        this.metadata = metadata;
        this.memberships = memberships;
        this.user = user;
    }

    /** Creates the user or changes its credential, as {@link MetadataUsers#update} does. */
    public void credential(UnaryOperator<@Nullable StoredCredential> change) {
        steps.addFirst(new MetadataUsers(metadata).updating(user.tenant(), user.name(), change));
    }

    /** Replaces the user's role, or removes it for null. */
    public void role(@Nullable Role role) {
        steps.add(new Roles(new AccessRules(metadata)).giving(user.tenant(), user.name(), role));
    }

    /** Replaces the user's groups. */
    public void groups(Collection<String> groups) {
        steps.add(memberships.assigning(user, groups));
    }

    /** Removes the user, and unless they are kept, the rules that allow it something by name. */
    public void remove(boolean keepRules) {
        steps.add(MetadataUsers.removing(user.tenant(), user.name(), keepRules));
    }

    /**
     * Stores all changes, or none if one is refused.
     *
     * @param administered the tenant that must keep an administrator, or null
     */
    public CompletionStage<Void> commit(@Nullable TenantId administered) {
        Metadata.Decision<Void> all = Metadata.combined(List.copyOf(steps));
        return guard.commit(
                AccessInvariants.keepingAdministrator(
                        administered, AccessInvariants.keepingClosed(all)));
    }
}
