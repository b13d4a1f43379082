// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jwt;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.BearerAuthenticator;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.RefreshedKeys;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.text.ParseException;

/**
 * Authenticates passwords that are signed JSON Web Tokens, and leaves all other credentials to the
 * next authenticator.
 */
final class TokenAuthenticator implements BearerAuthenticator, RefreshedKeys {
    private final Keys keys;
    private final TokenRules rules;
    private final TokenIdentity identity;
    private final Clock clock;

    TokenAuthenticator(Keys keys, TokenRules rules, TokenIdentity identity, Clock clock) {
        this.keys = keys;
        this.rules = rules;
        this.identity = identity;
        this.clock = clock;
    }

    /** Returns false, because verifying a signature takes a fraction of a millisecond. */
    @Override
    public boolean isExpensive(Credentials credentials) {
        return false;
    }

    @Override
    public Verdict authenticate(Credentials credentials) {
        SignedJWT token = token(credentials.password());
        return token == null ? Verdict.ABSTAIN : judge(token, credentials.username());
    }

    private static @Nullable SignedJWT token(byte @Nullable [] password) {
        if (password == null) {
            return null;
        }
        try {
            return SignedJWT.parse(new String(password, StandardCharsets.US_ASCII));
        } catch (ParseException _) {
            return null;
        }
    }

    private Verdict judge(SignedJWT token, @Nullable String shownName) {
        try {
            JWTClaimsSet claims = token.getJWTClaimsSet();
            long nowMillis = clock.wallMillis();
            String fault = rules.fault(claims, shownName, nowMillis);
            String user = rules.user(claims);
            if (fault != null || user == null) {
                return deny(String.valueOf(fault));
            }
            return keys.verify(token)
                    ? accept(claims, user, rules.lifeMillis(claims, nowMillis))
                    : deny("the token is not signed by a known key");
        } catch (ParseException _) {
            return deny("the token's claims cannot be parsed");
        }
    }

    private Verdict accept(JWTClaimsSet claims, String user, long lifeMillis) {
        try {
            return Verdict.accept(identity.admission(claims, user, lifeMillis));
        } catch (IllegalArgumentException invalid) {
            return deny(String.valueOf(invalid.getMessage()));
        }
    }

    private static Verdict deny(String why) {
        return Verdict.deny(new Refusal(Reason.BAD_CREDENTIALS, why));
    }

    @Override
    public boolean hasStaleKeys() {
        return keys.isStale();
    }

    @Override
    public void close() {
        // There are no resources to release. Key refresh ends with the plugin's scheduler.
    }
}
