// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * The entry point of an authentication plugin, discovered through {@link java.util.ServiceLoader}.
 */
@ConsumerType
public interface AuthenticatorProvider {
    /** Opens the authenticator. This method may block. */
    Authenticator open(AuthenticatorContext context) throws Exception;
}
