// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.sasl;

import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * The client connection, as seen by the SASL mechanisms.
 *
 * @param gone returns true if the connection is closed; called from any thread
 * @param loop the connection's event loop
 */
public record SaslClient(
        Security security, InetSocketAddress remote, BooleanSupplier gone, Executor loop) {
    /** Creates the credentials to pass to the kernel. */
    Credentials credentials(@Nullable String name, byte @Nullable [] password) {
        return new Credentials(name, password, "", "kafka", remote);
    }

    /** Verifies a password or token with the broker's authenticators. */
    void authenticate(
            @Nullable String name, byte[] password, Security.AuthenticationCallback callback) {
        security.authenticate(credentials(name, password), gone, loop, callback);
    }
}
