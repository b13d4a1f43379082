// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.Executor;

/**
 * The secret side of one SCRAM exchange (RFC 5802); messages and nonces are the protocol's. For a
 * name without keys, salt and iterations are made up and no proof is right. One thread.
 */
@ProviderType
public interface ScramLogin {
    byte[] salt();

    int iterations();

    /**
     * Judges the ClientProof of an AuthMessage. Told as {@link Security#authenticate} tells, and
     * never as an anonymous client: that one would ask for a signature that nobody can make.
     */
    void verify(
            byte[] authMessage,
            byte[] proof,
            Executor executor,
            Security.AuthenticationCallback callback);

    /**
     * The ServerSignature for the client's proof.
     *
     * @throws IllegalStateException no proof was accepted
     */
    byte[] serverSignature();
}
