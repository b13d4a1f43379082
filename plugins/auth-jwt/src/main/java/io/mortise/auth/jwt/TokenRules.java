// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jwt;

import com.nimbusds.jwt.JWTClaimsSet;

import org.jspecify.annotations.Nullable;

import java.util.Date;

/**
 * The requirements for a token's claims (RFC 7519, 4.1).
 *
 * @param issuer the required issuer, or null to accept any
 * @param audience the required audience, or null to accept only tokens without one (4.1.3)
 * @param userClaim the claim that holds the user name
 * @param checkUserName true if a user name that the client sends must match the token's
 * @param skewMillis the tolerated difference between the issuer's clock and the broker's
 */
record TokenRules(
        @Nullable String issuer,
        @Nullable String audience,
        String userClaim,
        boolean checkUserName,
        long skewMillis) {
    /** Returns the user name in the claims, or null if there is none. */
    @Nullable String user(JWTClaimsSet claims) {
        return claims.getClaim(userClaim) instanceof String name && !name.isEmpty() ? name : null;
    }

    /**
     * Returns how many milliseconds after {@code nowMillis} the token remains valid. The result is
     * zero or negative if the token has expired or has no expiry.
     */
    long lifeMillis(JWTClaimsSet claims, long nowMillis) {
        Date expiry = claims.getExpirationTime();
        return expiry == null ? 0 : expiry.toInstant().toEpochMilli() + skewMillis - nowMillis;
    }

    /**
     * Returns the reason why the claims are not acceptable, or null if they are.
     *
     * @param shownName the user name that the client sent, or null
     */
    @Nullable String fault(JWTClaimsSet claims, @Nullable String shownName, long nowMillis) {
        Date notBefore = claims.getNotBeforeTime();
        String user = user(claims);
        if (claims.getExpirationTime() == null) {
            return "the token has no 'exp' claim, so it would never expire";
        } else if (lifeMillis(claims, nowMillis) <= 0) {
            return "the token has expired";
        } else if (notBefore != null
                && notBefore.toInstant().toEpochMilli() - skewMillis > nowMillis) {
            return "the token is not valid yet";
        } else if (issuer != null && !issuer.equals(claims.getIssuer())) {
            return "the token is from another issuer";
        } else if (audience != null && !claims.getAudience().contains(audience)) {
            return "the token is for another audience";
        } else if (audience == null && !claims.getAudience().isEmpty()) {
            return "the token names an audience, but plugins.auth-jwt.audience is not set";
        } else if (user == null) {
            return "the token names no user in '" + userClaim + "'";
        } else if (checkUserName && !isOwn(shownName, user)) {
            return "the token belongs to another user";
        }
        return null;
    }

    private static boolean isOwn(@Nullable String shownName, String user) {
        return shownName == null || shownName.isEmpty() || shownName.equals(user);
    }
}
