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
 * A connection as the mechanisms see it.
 *
 * @param gone whether it has ended; asked on any thread
 * @param loop its event loop
 */
public record SaslClient(
        Security security, InetSocketAddress remote, BooleanSupplier gone, Executor loop) {
    /** What it shows or claims, for the kernel. */
    Credentials credentials(@Nullable String name, byte @Nullable [] password) {
        return new Credentials(name, password, "", "kafka", remote);
    }

    /** Has the authenticators judge a password or a token. */
    void authenticate(
            @Nullable String name, byte[] password, Security.AuthenticationCallback callback) {
        security.authenticate(credentials(name, password), gone, loop, callback);
    }
}
