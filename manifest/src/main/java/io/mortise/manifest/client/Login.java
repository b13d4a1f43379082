// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.util.Base64;

/** The credentials that are sent with each request. */
public final class Login {
    /** No credentials. A broker refuses such requests, unless a proxy adds some. */
    public static final Login NONE = new Login(null);

    private final @Nullable String header;

    private Login(@Nullable String header) {
        this.header = header;
    }

    /**
     * Returns the login of a user. Unlike a session, it stays valid across a failover.
     *
     * @throws IllegalArgumentException if HTTP cannot carry the name
     */
    public static Login password(String user, String password) {
        if (user.contains(":")) {
            throw new IllegalArgumentException("a user with ':' in its name cannot log in by HTTP");
        }
        byte[] pair = (user + ":" + password).getBytes(UTF_8);
        return new Login("Basic " + Base64.getEncoder().encodeToString(pair));
    }

    /**
     * Returns the login for a node's admin token or a JSON Web Token.
     *
     * @throws IllegalArgumentException if HTTP cannot carry the token
     */
    public static Login token(String token) {
        if (!token.matches("[!-~]+")) {
            throw new IllegalArgumentException("the token must be one word of ASCII characters");
        }
        return new Login("Bearer " + token);
    }

    /** Returns the value of the header {@code Authorization}, or null for none. */
    @Nullable String header() {
        return header;
    }
}
