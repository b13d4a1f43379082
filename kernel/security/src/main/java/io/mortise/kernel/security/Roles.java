// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.Role;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Derives users' roles from the access rules, and assigns roles. Thread-safe. */
public final class Roles {
    private final AccessRules rules;

    public Roles(AccessRules rules) {
        this.rules = rules;
    }

    /** Returns the highest role whose rules the user all has, or null if there is none. */
    public @Nullable Role of(TenantId tenant, String user) {
        List<Role> held = held(tenant, user);
        return held.isEmpty() ? null : held.getLast();
    }

    /**
     * Returns the decision that replaces a user's role, and keeps the user's other rules.
     *
     * @param role the new role, or null for none
     */
    Metadata.Decision<Void> giving(TenantId tenant, String user, @Nullable Role role) {
        return image -> {
            List<AccessRule> earlier =
                    held(image, tenant, user).stream()
                            .flatMap(it -> it.rules(tenant, user).stream())
                            .distinct()
                            .toList();
            return rules.change(
                    image, earlier, role == null ? List.of() : role.rules(tenant, user));
        };
    }

    /**
     * Returns the rules of all roles that a user has, by id, each with the highest role that has
     * it.
     */
    public Map<String, Role> byRule(TenantId tenant, String user) {
        Map<String, Role> roles = new HashMap<>();
        for (Role role : held(tenant, user)) {
            role.rules(tenant, user).forEach(rule -> roles.put(rule.id(), role));
        }
        return roles;
    }

    /** Returns the sorted names of a tenant's administrators, who need not be stored users. */
    public static List<String> administrators(MetadataImage image, TenantId tenant) {
        return image.rules().values().stream()
                .filter(
                        it ->
                                it.tenant().equals(tenant)
                                        && it.principal().startsWith(AccessRule.USER))
                .map(it -> it.principal().substring(AccessRule.USER.length()))
                .distinct()
                .filter(it -> held(image, tenant, it).contains(Role.ADMINISTRATOR))
                .sorted()
                .toList();
    }

    private List<Role> held(TenantId tenant, String user) {
        return held(tenant, user, it -> rules.find(it.id()) != null);
    }

    static List<Role> held(MetadataImage image, TenantId tenant, String user) {
        return held(tenant, user, it -> image.rules().find(it.id()) != null);
    }

    static List<Role> held(TenantId tenant, String user, Predicate<AccessRule> ruleExists) {
        List<Role> held = new ArrayList<>();
        try {
            for (Role role : Role.values()) {
                if (role.rules(tenant, user).stream().allMatch(ruleExists)) {
                    held.add(role);
                }
            }
        } catch (IllegalArgumentException cannotHaveOne) {
            return List.of();
        }
        return held;
    }
}
