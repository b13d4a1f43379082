// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections.sasl;

import io.mortise.spi.security.ClientOrigin;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * The client connection, as seen by the SASL mechanisms.
 *
 * @param protocol the protocol's name, such as {@code kafka}
 * @param clientId the protocol's client identifier, or an empty string
 * @param gone returns true if the connection is closed; called from any thread
 * @param loop the connection's event loop
 */
public record SaslClient(
        Security security,
        String protocol,
        String clientId,
        InetSocketAddress remote,
        BooleanSupplier gone,
        Executor loop) {
    /** Creates the credentials to pass to the kernel. */
    Credentials credentials(@Nullable String name, byte @Nullable [] password) {
        return new Credentials(name, password, clientId, protocol, remote);
    }

    /** Verifies a password or token with the broker's authenticators. */
    public void authenticate(
            @Nullable String name, byte[] password, Security.AuthenticationCallback callback) {
        authenticate(name, password, ClientOrigin.UNKNOWN, callback);
    }

    /** Verifies a password or token, and tells the authenticators the client's origin. */
    public void authenticate(
            @Nullable String name,
            byte[] password,
            ClientOrigin origin,
            Security.AuthenticationCallback callback) {
        security.authenticate(credentials(name, password), origin, gone, loop, callback);
    }
}
