// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.config.UserNameBoundary;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.UUID;

/** Decides what {@link AccessRule#USER_NAME} in a rule means for one user. */
final class UserPlaceholder {
    private static final String SPECIAL_CHARACTERS = "/+#*";

    private UserPlaceholder() {}

    /**
     * Returns true if a rule with the placeholder applies to the user. A denial always does. A
     * permission needs a name that stays within one level and is neither a wildcard nor a reserved
     * topic. It must not contain the separator either, or the rule would give the same names to two
     * users.
     *
     * @param separator the rule's {@link #separator}
     */
    static boolean applies(Effect effect, @Nullable String separator, Principal user) {
        return effect == Effect.DENY
                || (!user.anonymous()
                        && isOneLevel(user.name())
                        && UserNameBoundary.delimits(separator, user.name()));
    }

    /** See {@link UserNameBoundary#separator}. */
    static @Nullable String separator(AccessRule rule) {
        return rule.refersToUserName()
                ? UserNameBoundary.separator(rule.patternType(), rule.pattern())
                : null;
    }

    /** Returns true if a rule allows a name only to its {@link NameOwner}. */
    static boolean needsOwner(AccessRule rule) {
        return rule.effect() == Effect.ALLOW
                && rule.patternType() == PatternType.REGEX
                && rule.refersToUserName();
    }

    private static boolean isOneLevel(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (SPECIAL_CHARACTERS.indexOf(name.charAt(i)) >= 0) {
                return false;
            }
        }
        return !name.isEmpty() && name.charAt(0) != '$';
    }

    /**
     * Returns the rule without the placeholder, for code that compares patterns, or null if it does
     * not apply. If the result cannot be written as a literal, prefix or filter, it is a regular
     * expression that only this user has. Callers must assume that it may match any name or none.
     */
    static @Nullable AccessRule resolve(AccessRule rule, Principal user) {
        if (!rule.refersToUserName()) {
            return rule;
        } else if (!applies(rule.effect(), separator(rule), user)) {
            return null;
        } else if (rule.patternType() == PatternType.REGEX || !isOneLevel(user.name())) {
            return opaque(rule, user);
        }
        try {
            String pattern = rule.pattern().replace(AccessRule.USER_NAME, user.name());
            return withPattern(rule, rule.host(), rule.patternType(), pattern);
        } catch (IllegalArgumentException tooLong) {
            return opaque(rule, user);
        }
    }

    private static AccessRule opaque(AccessRule rule, Principal user) {
        UUID unique = UUID.nameUUIDFromBytes((rule.id() + user.name()).getBytes(UTF_8));
        return withPattern(rule, "*", PatternType.REGEX, unique.toString());
    }

    private static AccessRule withPattern(
            AccessRule rule, String host, PatternType type, String pattern) {
        return new AccessRule(
                rule.id(),
                rule.tenant(),
                rule.effect(),
                AccessRule.USER + RulePrincipals.EVERYONE,
                host,
                rule.resourceType(),
                type,
                pattern,
                rule.operation());
    }
}
