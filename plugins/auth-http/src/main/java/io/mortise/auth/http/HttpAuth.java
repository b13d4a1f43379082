// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.http;

import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.AuthenticatorContext;
import io.mortise.spi.security.AuthenticatorProvider;

/** The entry point of the plugin {@code auth-http}. */
public final class HttpAuth implements AuthenticatorProvider {
    @Override
    public Authenticator open(AuthenticatorContext context) {
        HttpSettings settings = HttpSettings.of(context.config());
        var client = new ServiceClient(settings, context.scheduler()::execute, context.clock());
        return new HttpAuthenticator(
                settings, client, new FailureLog(settings.url(), context.clock()));
    }
}
