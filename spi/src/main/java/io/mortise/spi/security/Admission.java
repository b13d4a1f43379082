// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import java.util.Set;

/**
 * The result of a successful authentication: the principal, and how long the authentication is
 * valid.
 *
 * @param lifeMillis the validity from now, or {@link #UNLIMITED} if it does not expire. When it
 *     ends, the protocol closes the connection unless the client has presented a newer credential
 * @param groups the user's groups as the authenticator knows them, within the limits of {@link
 *     GroupNames}. They replace the user's earlier groups for all of its connections. They are
 *     ignored for a stored user, whose groups are stored too. Protocols need not read them
 */
public record Admission(Principal principal, long lifeMillis, Set<String> groups) {
    /** The validity of an admission that lasts as long as the connection. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    public Admission {
        if (lifeMillis <= 0) {
            throw new IllegalArgumentException("lifeMillis is " + lifeMillis + "; it must be > 0");
        }
        groups = GroupNames.copyOf(groups);
    }

    /** Creates an admission without groups. */
    public Admission(Principal principal, long lifeMillis) {
        this(principal, lifeMillis, Set.of());
    }

    /** Returns true if the admission expires. */
    public boolean runsOut() {
        return lifeMillis != UNLIMITED;
    }
}
