// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * An authenticator for bearer tokens that identify their user. It checks {@link Credentials} whose
 * password is the token and whose user name may be null. Protocols offer OAUTHBEARER while such an
 * authenticator is running.
 */
@ConsumerType
public interface BearerAuthenticator extends Authenticator {}
