// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.Executor;

/**
 * The part of one SCRAM exchange (RFC 5802) that needs the stored keys. The protocol plugin handles
 * the messages and nonces. For a user name without keys, the salt and iteration count are
 * fabricated and every proof is refused. An instance must be used by a single thread.
 */
@ProviderType
public interface ScramLogin {
    byte[] salt();

    int iterations();

    /**
     * Verifies the ClientProof for an AuthMessage. The callback is called as for {@link
     * Security#authenticate}, except that the client is never admitted as anonymous, because it
     * would expect a ServerSignature that the broker cannot compute.
     */
    void verify(
            byte[] authMessage,
            byte[] proof,
            Executor executor,
            Security.AuthenticationCallback callback);

    /**
     * Returns the ServerSignature for the client's proof.
     *
     * @throws IllegalStateException if no proof has been accepted
     */
    byte[] serverSignature();
}
