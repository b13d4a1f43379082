// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.ldap;

import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.AuthenticatorContext;
import io.mortise.spi.security.AuthenticatorProvider;

/** The entry point of the plugin {@code auth-ldap}. */
public final class LdapAuth implements AuthenticatorProvider {
    /** Contacts no server, so that the plugin also starts while the directory is down. */
    @Override
    public Authenticator open(AuthenticatorContext context) {
        var settings = new LdapSettings(context.config());
        ServiceAccount account = settings.serviceAccount();
        var directory = new Directory(settings.servers(), account, context.clock());
        return new LdapAuthenticator(
                directory, settings.userLookup(), settings.identities(), account != null);
    }
}
