// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.ClientResources;
import io.mortise.kernel.config.Role;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares a caller's rights with those that it wants to give, or with those of a user whom it
 * wants to change. Administrators hold every right of their tenant, and those of the default tenant
 * every right of the broker. Compares whole rules, so it is meant only for administrative requests.
 * Not thread-safe.
 */
public final class Authority {
    private final Principal caller;
    private final String host;
    private final RuleBook rules;
    private final Memberships memberships;
    private final Map<TenantId, List<AccessRule>> ownRules = new HashMap<>();
    private final Map<TenantId, Boolean> administered = new HashMap<>();

    Authority(Principal caller, String host, RuleBook rules, Memberships memberships) {
        this.caller = caller;
        this.host = host;
        this.rules = rules;
        this.memberships = memberships;
    }

    /** Returns true if the caller may give any right in a tenant. */
    public boolean administers(TenantId tenant) {
        return caller.isBroker() || hasRole(caller.tenant()) || hasRole(tenant);
    }

    private boolean hasRole(TenantId tenant) {
        return !caller.anonymous()
                && administered.computeIfAbsent(
                        tenant,
                        _ ->
                                Role.ADMINISTRATOR.rules(tenant, "any").stream()
                                        .allMatch(this::isGranted));
    }

    /** Returns true if the caller may itself do everything that a rule allows or denies. */
    public boolean holds(AccessRule rule) {
        return administers(rule.tenant())
                || (isGranted(rule)
                        && ownRules(rule.tenant()).stream()
                                .filter(it -> it.effect() == Effect.DENY)
                                .noneMatch(it -> RuleComparison.mayOverlap(it, rule)));
    }

    private boolean isGranted(AccessRule rule) {
        // A wildcard for the cluster does not by itself allow the administrative resources.
        boolean needsName = namesAdministrativeResource(rule) && !isGranted(onAllUsers(rule));
        return ownRules(rule.tenant()).stream()
                .filter(it -> it.effect() == Effect.ALLOW)
                .filter(it -> !needsName || namesAdministrativeResource(it))
                .anyMatch(it -> RuleComparison.covers(it, rule));
    }

    private static AccessRule onAllUsers(AccessRule rule) {
        return AccessRule.of(
                rule.tenant(),
                Effect.ALLOW,
                rule.principal(),
                rule.host(),
                ResourceType.USER,
                PatternType.LITERAL,
                "*",
                rule.operation());
    }

    /**
     * Returns a rule by which a user administers something that the caller does not, or null. A
     * user of the default tenant also has the rules for its name in other tenants.
     */
    public @Nullable AccessRule findHigherRight(TenantId tenant, String name) {
        if (administers(tenant)) {
            return null;
        }
        Set<TenantId> tenants = tenant.equals(TenantId.DEFAULT) ? rules.tenants() : Set.of(tenant);
        return findHigherRight(
                tenants.stream()
                        .map(it -> new Principal(it, name, false))
                        .flatMap(it -> resolved(it, rules.rulesOf(it, memberships.groups(it)))));
    }

    /**
     * Returns one of the rules that allows an administration that the caller may not do, or null.
     */
    public @Nullable AccessRule findHigherRight(Stream<AccessRule> candidates) {
        return candidates
                .filter(it -> it.effect() == Effect.ALLOW && isAdministrative(it) && !holds(it))
                .findFirst()
                .orElse(null);
    }

    /** Returns the rules of a group. */
    public List<AccessRule> rulesOfGroup(TenantId tenant, String group) {
        return rules.rulesOfGroup(tenant, group);
    }

    private static boolean isAdministrative(AccessRule rule) {
        return !ClientResources.TYPES.contains(rule.resourceType())
                || (namesAdministrativeResource(rule)
                        && !rule.pattern().startsWith(ClientResources.OTHER_TAGS));
    }

    private static boolean namesAdministrativeResource(AccessRule rule) {
        return rule.resourceType() == ResourceType.CLUSTER
                && rule.patternType() == PatternType.LITERAL
                && ClientResources.isAdministrative(rule.operation(), rule.pattern());
    }

    private List<AccessRule> ownRules(TenantId tenant) {
        return ownRules.computeIfAbsent(
                tenant,
                _ -> {
                    Principal user = as(tenant);
                    return resolved(user, rules.rulesOf(user, memberships.groups(user)))
                            .filter(it -> TopicPrefixRules.coversHost(it.host(), host))
                            .toList();
                });
    }

    private Principal as(TenantId tenant) {
        return new Principal(tenant, caller.name(), caller.anonymous());
    }

    private static Stream<AccessRule> resolved(Principal user, Stream<AccessRule> stored) {
        return stored.map(it -> UserPlaceholder.resolve(it, user)).filter(Objects::nonNull);
    }
}
