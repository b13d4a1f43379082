// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * Users as committed in the metadata; reads are from this node's image and never block. Any thread.
 */
@ProviderType
public interface UserStore {
    /** The stored user, or null. */
    @Nullable StoredUser find(TenantId tenant, String name);

    /**
     * Whether there is any user at all: without users, loopback listeners accept anonymous clients.
     */
    boolean isEmpty();

    /** All users of a tenant. */
    Collection<StoredUser> all(TenantId tenant);

    /** Adds or replaces a user; completes when committed. */
    CompletionStage<Void> put(StoredUser user);

    /**
     * Adds, changes or removes a user by what it is now; completes when committed.
     *
     * @param change from the credential to the new one, null standing for no user. Called on the
     *     metadata thread, maybe again; a {@link io.mortise.spi.RefusedException} fails the stage
     */
    default CompletionStage<Void> update(
            TenantId tenant, String name, UnaryOperator<@Nullable StoredCredential> change) {
        // For a store with one writer; the kernel's makes it one step.
        return CompletableFuture.completedFuture(find(tenant, name))
                .thenCompose(
                        user -> {
                            StoredCredential next =
                                    change.apply(
                                            user == null
                                                    ? null
                                                    : StoredCredential.parse(user.credential()));
                            if (next != null) {
                                return put(new StoredUser(tenant, name, next.text()));
                            }
                            return user == null
                                    ? CompletableFuture.completedFuture(null)
                                    : remove(tenant, name);
                        });
    }

    /** Removes a user; fails with UNKNOWN_RESOURCE if absent. */
    CompletionStage<Void> remove(TenantId tenant, String name);

    /** Told (on the metadata thread; must not block) after a user was put or removed. */
    Registration onChange(Listener listener);

    /** Hears of changes. */
    @FunctionalInterface
    interface Listener {
        void changed(TenantId tenant, String name);
    }

    /**
     * A user.
     *
     * @param credential the authenticator's own encoding, with algorithm, salt and hash, and the
     *     other parts of a {@link StoredCredential}; never a password
     */
    record StoredUser(TenantId tenant, String name, String credential) {
        @Override
        public String toString() {
            return "StoredUser[" + tenant + ", " + name + "]";
        }
    }
}
