// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * An authenticator that asks another system, such as a directory. The kernel limits the calls to
 * {@link #authenticate}, so an implementation needs no cache or queue of its own:
 *
 * <ul>
 *   <li>It is called after the other authenticators, but before those that judge everyone, on a
 *       virtual thread. {@link #isExpensive} and {@link #judgesEveryone} are not consulted.
 *   <li>It is not called without a user name, or for the name of a stored user.
 *   <li>Concurrent logins with equal credentials share one call. An acceptance without expiry is
 *       reused for 30 s, and a denial or abstention for 5 s.
 *   <li>An acceptance becomes a denial if the password is missing or empty, or if the principal is
 *       anonymous or has a reserved name or that of a stored user.
 * </ul>
 *
 * <p>An implementation must time out its requests. If the other system does not answer, it must
 * deny with {@link io.mortise.spi.Reason#NOT_READY}: after an abstention, the client may be
 * admitted as anonymous. That reason also makes clients retry, and raises the alarm {@code
 * authenticator-unavailable}. It should abstain only for a name that the other system does not
 * know.
 */
@ConsumerType
public interface ExternalAuthenticator extends Authenticator {
    /** Returns the maximum number of concurrent calls to {@link #authenticate}. Called once. */
    default int maxConcurrentCalls() {
        return 16;
    }

    /**
     * Returns true if a verdict may depend on the client id, protocol, address or origin. Otherwise
     * it is shared by all clients with the same user name and password. Called once.
     */
    default boolean usesClientDetails() {
        return false;
    }

    @Override
    default boolean isExpensive(Credentials credentials) {
        return false;
    }
}
