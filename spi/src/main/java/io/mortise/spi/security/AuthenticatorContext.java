// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import io.mortise.spi.plugin.PluginContext;

import org.osgi.annotation.versioning.ProviderType;

/** The services that the kernel provides to an authenticator. */
@ProviderType
public interface AuthenticatorContext extends PluginContext {
    /** Returns the users in the broker's metadata. */
    UserStore users();

    /**
     * Returns true if the broker admits clients without credentials, and therefore also clients
     * whose user name no authenticator knows. In that case, an authenticator need not delay its
     * verdict to conceal which user names exist.
     */
    boolean anonymous();
}
