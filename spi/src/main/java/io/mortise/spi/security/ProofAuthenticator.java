// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * An authenticator for the users in the metadata. While one is running, these users can also log in
 * by proving that they know their secret. See {@link Security#scram} and {@link Security#verify}.
 */
@ConsumerType
public interface ProofAuthenticator extends Authenticator {
    /**
     * Returns the iteration count of the SCRAM keys that this authenticator creates. The same count
     * is sent to a client whose user name does not exist.
     */
    int scramIterations();
}
