// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jwt;

import com.nimbusds.jwt.JWTClaimsSet;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.UserStore;
import io.mortise.spi.security.UserStore.StoredUser;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads a user's tenant and groups from the claims of a token.
 *
 * @param tenantClaim the claim that names the tenant, or null if tokens name none
 * @param groupsClaim the claim that lists the groups, or null if tokens list none
 */
record TokenIdentity(@Nullable String tenantClaim, @Nullable String groupsClaim, UserStore users) {
    /**
     * Returns the admission of a verified token.
     *
     * @throws IllegalArgumentException if a claim is not acceptable
     */
    Admission admission(JWTClaimsSet claims, String user, long lifeMillis) {
        var principal = new Principal(tenant(claims, user), user, false);
        return new Admission(principal, lifeMillis, groups(claims));
    }

    private TenantId tenant(JWTClaimsSet claims, String user) {
        StoredUser stored = users.find(user);
        if (tenantClaim == null) {
            return stored == null ? TenantId.DEFAULT : stored.tenant();
        }
        // There is no fallback, because the default tenant is the most privileged one.
        if (!(find(claims, tenantClaim) instanceof String name)) {
            throw new IllegalArgumentException(
                    "the token names no tenant in '" + tenantClaim + "'");
        }
        var tenant = new TenantId(name);
        if (stored != null && !stored.tenant().equals(tenant)) {
            throw new IllegalArgumentException("the token names a stored user of another tenant");
        }
        return tenant;
    }

    /** An unreadable claim is refused, because a rule may deny something to one of its groups. */
    private Set<String> groups(JWTClaimsSet claims) {
        Object value = groupsClaim == null ? null : find(claims, groupsClaim);
        if (value == null) {
            return Set.of();
        }
        Set<String> groups = new HashSet<>();
        for (Object item : value instanceof List<?> list ? list : List.of(value)) {
            if (!(item instanceof String group)) {
                throw new IllegalArgumentException(
                        "the token's '" + groupsClaim + "' is neither a text nor a list of texts");
            }
            groups.add(group);
        }
        return groups;
    }

    /** Returns the claim of that name, or else follows the name as a path with dots. */
    private static @Nullable Object find(JWTClaimsSet claims, String name) {
        Object value = claims.getClaim(name);
        if (value != null) {
            return value;
        }
        value = claims.getClaims();
        for (String member : name.split("\\.", -1)) {
            value = value instanceof Map<?, ?> object ? object.get(member) : null;
        }
        return value;
    }
}
