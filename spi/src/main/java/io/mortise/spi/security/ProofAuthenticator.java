// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * An authenticator of the users in the metadata. While one is started, they may also log in by a
 * proof that they know their secret: {@link Security#scram}, {@link Security#verify}.
 */
@ConsumerType
public interface ProofAuthenticator extends Authenticator {
    /** Of the SCRAM keys that it makes; a client with a name that nobody has is told the same. */
    int scramIterations();
}
