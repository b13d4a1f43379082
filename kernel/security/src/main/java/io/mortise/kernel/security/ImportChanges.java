// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.StoredCredential;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;

/** The changes that an import of users.yaml makes. All passwords in them are already hashed. */
record ImportChanges(
        List<UserUpdate> updatedUsers,
        List<Principal> removedUsers,
        List<AccessRule> addedRules,
        List<AccessRule> removedRules) {
    /**
     * The state that a new or existing user gets.
     *
     * @param credential null to keep the stored secrets
     */
    record UserUpdate(Principal user, @Nullable StoredCredential credential, Set<String> groups) {}
}
