// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * An authenticator of tokens that name their user: it judges {@link Credentials} whose password is
 * the token and whose user name may be null. While one is started, protocols offer OAUTHBEARER.
 */
@ConsumerType
public interface BearerAuthenticator extends Authenticator {}
