// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.auth.builtin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.AuthenticatorContext;
import io.mortise.spi.security.UserStore.StoredUser;
import io.mortise.spi.testing.security.AuthenticatorTck;

import java.util.Map;

class BuiltinTckTest extends AuthenticatorTck {
    /** Fewer than the plugin allows, so that the test is quick. */
    private static final int ITERATIONS = 100;

    @Override
    protected Authenticator open() {
        AuthenticatorContext context = context(Map.of());
        Authenticator authenticator =
                new PasswordAuthenticator(context.users(), ITERATIONS, context.random(), false);
        String credential = authenticator.encode(account().password().getBytes(UTF_8));
        var user = new StoredUser(TenantId.DEFAULT, account().name(), requireNonNull(credential));
        context.users().put(user).toCompletableFuture().join();
        return authenticator;
    }

    @Override
    protected Account account() {
        return new Account("ann", "a long password of ann");
    }
}
