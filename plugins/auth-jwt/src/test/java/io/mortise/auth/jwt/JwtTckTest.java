// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.auth.jwt;

import io.mortise.spi.security.Authenticator;
import io.mortise.spi.testing.security.AuthenticatorTck;

import java.util.List;

class JwtTckTest extends AuthenticatorTck {
    private static final String SECRET = "a secret of thirty-two bytes, or more";

    private final World world = new World();

    @Override
    protected Authenticator open() {
        return world.open("secret", SECRET);
    }

    @Override
    protected Account account() throws Exception {
        return new Account("ann", Issuer.hmac(SECRET, "{\"alg\":\"HS256\"}", world.claims("", 60)));
    }

    @Override
    protected List<String> secrets() {
        return List.of(SECRET);
    }
}
