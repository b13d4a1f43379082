// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;

/**
 * The credentials that a client presented. They must never be logged.
 *
 * @param username the user name, or null if none was sent
 * @param password the password, or null if none was sent. The authenticator must not keep it
 * @param clientId the protocol's client identifier, or an empty string
 * @param protocol the protocol name, such as {@code mqtt}
 * @param remote the peer's address
 */
@SuppressWarnings("ArrayRecordComponent") // passed through once, never compared
public record Credentials(
        @Nullable String username,
        byte @Nullable [] password,
        String clientId,
        String protocol,
        InetSocketAddress remote) {
    @Override
    public String toString() {
        return "Credentials[" + username + ", " + protocol + ", " + remote + "]";
    }
}
