// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.Role;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.StoredCredential;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Changes the credential, the role and the groups of a stored user in one command, so that the user
 * never has a mixture of its old and new rights. Not thread-safe.
 */
public final class UserChange {
    private final Metadata metadata;
    private final Memberships memberships;
    private final Principal user;
    private final List<Metadata.Decision<Void>> steps = new ArrayList<>();

    UserChange(Metadata metadata, Memberships memberships, Principal user) {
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

    /** Stores all changes, or none if one is refused. */
    public CompletionStage<Void> commit() {
        return metadata.changeAll(List.copyOf(steps));
    }
}
