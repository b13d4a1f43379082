// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.Principal;

import java.util.List;

/** Decides to which users a rule applies. */
final class RulePrincipals {
    static final String EVERYONE = "*";

    private static final String ANONYMOUS = Principal.ANONYMOUS.name();

    private RulePrincipals() {}

    /** Returns the name of the user or group as the rule spells it. */
    static String name(AccessRule rule) {
        return rule.principal().substring(rule.principal().indexOf(':') + 1);
    }

    /**
     * Returns the names to which the rule applies. A rule that denies something to "anonymous", in
     * any case, also applies to clients without credentials. A rule that allows something does not,
     * because a real user can have that name.
     */
    static List<String> names(AccessRule rule) {
        String name = name(rule);
        boolean alias =
                rule.effect() == Effect.DENY
                        && !rule.isForGroup()
                        && name.equalsIgnoreCase(ANONYMOUS)
                        && !name.equals(ANONYMOUS);
        return alias ? List.of(name, ANONYMOUS) : List.of(name);
    }

    static boolean appliesTo(AccessRule rule, Principal principal, List<String> groups) {
        if (rule.isForGroup()) {
            return groups.contains(name(rule));
        }
        List<String> names = names(rule);
        return names.contains(EVERYONE) || names.contains(principal.name());
    }
}
