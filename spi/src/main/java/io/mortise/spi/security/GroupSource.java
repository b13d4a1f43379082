// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.io.IOException;
import java.util.Set;

/**
 * An optional ability of an {@link Authenticator}: it can look up a user's groups without the
 * user's credentials. The active node polls it about every 15 s for each connected user whose last
 * login this plugin accepted, also if that was on another node or before a failover.
 */
@ConsumerType
public interface GroupSource {
    /** The maximum number of concurrent calls to {@link #groups}. */
    int MAX_CONCURRENT_CALLS = 8;

    /**
     * Returns the current groups of a user. It is called on a virtual thread and may block, but
     * must time out its requests.
     *
     * @param user the principal that this authenticator has admitted
     * @return the groups, or null if the user no longer exists or is disabled. After null, or
     *     groups that exceed the limits of {@link GroupNames}, the user's connections are closed
     *     and it has no rights until its next login
     * @throws IOException if the answer is unknown. The user then keeps its groups
     */
    @Nullable Set<String> groups(Principal user) throws IOException;

    /**
     * Returns false if this instance is not configured for lookups, and so must not be polled.
     * Called once.
     */
    default boolean canLookUpGroups() {
        return true;
    }
}
