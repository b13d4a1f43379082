// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Collection;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * The users that are committed in the metadata. Reads use this node's image of the metadata and
 * never block. Methods may be called from any thread.
 */
@ProviderType
public interface UserStore {
    /** The {@link #serial} of a user who is not stored. */
    long NOT_STORED = -1;

    /** Returns the stored user, or null if there is none. */
    @Nullable StoredUser find(TenantId tenant, String name);

    /**
     * Returns the stored user who logs in with a name, in whichever tenant, or null if there is
     * none. If several tenants have a user of that name, only that of the default tenant is found.
     */
    @Nullable StoredUser find(String name);

    /**
     * Returns true if there are no users at all. Without users, loopback listeners accept anonymous
     * clients.
     */
    boolean isEmpty();

    /**
     * Returns a number that stays the same as long as a user exists, and that no later user of the
     * name has. Store it with whatever acts for a user beyond a connection.
     *
     * @return {@link #NOT_STORED} if there is no such user, and 0 for a user who was created before
     *     all nodes ran 0.10.0
     */
    long serial(TenantId tenant, String name);

    /** Returns all users of a tenant. */
    Collection<StoredUser> all(TenantId tenant);

    /**
     * Adds or replaces a user. The stage completes when the change is committed. It fails with
     * {@code RESOURCE_EXISTS} if the user is new and another tenant has a user of that name, and
     * with {@code INVALID_REQUEST} if the user's signing secret would equal its password.
     */
    CompletionStage<Void> put(StoredUser user);

    /**
     * Adds, changes or removes a user based on the user's current credential. The stage completes
     * when the change is committed, and fails as that of {@link #put} does. A user is removed with
     * its rules, as by {@link #remove}.
     *
     * @param change maps the current credential to the new one, where null means that the user does
     *     not exist. It is called on the metadata thread, possibly more than once. If it throws a
     *     {@link io.mortise.spi.RefusedException}, the stage fails
     */
    CompletionStage<Void> update(
            TenantId tenant, String name, UnaryOperator<@Nullable StoredCredential> change);

    /**
     * Removes a user and the rules that allow it something by name. The stage fails with {@code
     * UNKNOWN_RESOURCE} if the user does not exist, and with {@code INVALID_REQUEST} if no user and
     * no rule would remain.
     */
    CompletionStage<Void> remove(TenantId tenant, String name);

    /**
     * Registers a listener that is called after a user was added, replaced or removed. The listener
     * runs on the metadata thread and must not block.
     */
    Registration onChange(Listener listener);

    /** A listener for changes of users. */
    @FunctionalInterface
    interface Listener {
        void changed(TenantId tenant, String name);
    }

    /**
     * A stored user.
     *
     * @param credential the password hash in the authenticator's own encoding, with algorithm and
     *     salt, and the other parts of a {@link StoredCredential}. It is never a plain password
     */
    record StoredUser(TenantId tenant, String name, String credential) {
        @Override
        public String toString() {
            return "StoredUser[" + tenant + ", " + name + "]";
        }
    }
}
