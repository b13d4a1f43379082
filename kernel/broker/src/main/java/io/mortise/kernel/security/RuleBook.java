// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security.Client;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The rules of one metadata image, compiled for fast checks. Immutable. See {@link RuleMatcher} for
 * the few checks that allocate.
 */
final class RuleBook {
    private static final int TYPES = ResourceType.values().length;

    /**
     * The rules of one principal name. Both arrays are indexed by the ordinal of the resource type.
     */
    private record Page(RuleMatcher[] deny, RuleMatcher[] allow) {
        boolean denies(int type, int operation, String host, @Nullable Client client, String name) {
            return deny[type].matches(operation, host, client, name);
        }

        boolean allows(int type, int operation, String host, @Nullable Client client, String name) {
            return allow[type].matches(operation, host, client, name);
        }
    }

    private final boolean open;
    private final boolean usesClientIds;
    private final Map<TenantId, Map<String, Page>> pages = new HashMap<>();

    RuleBook(MetadataImage image) {
        open = image.users().isEmpty() && image.rules().isEmpty();
        Map<TenantId, Map<String, List<AccessRule>>> grouped = new HashMap<>();
        usesClientIds =
                image.rules().values().stream()
                        .anyMatch(
                                rule ->
                                        rule.patternType() == PatternType.REGEX
                                                && rule.pattern().contains(AccessRule.CLIENT_ID));
        for (AccessRule rule : image.rules().values()) {
            for (String name : RulePrincipals.names(rule)) {
                grouped.computeIfAbsent(rule.tenant(), _ -> new HashMap<>())
                        .computeIfAbsent(name, _ -> new ArrayList<>())
                        .add(rule);
            }
        }
        grouped.forEach((tenant, names) -> pages.put(tenant, compiled(names)));
    }

    private static Map<String, Page> compiled(Map<String, List<AccessRule>> names) {
        Map<String, Page> compiled = new HashMap<>();
        names.forEach(
                (name, rules) ->
                        compiled.put(
                                name,
                                new Page(byType(rules, Effect.DENY), byType(rules, Effect.ALLOW))));
        return compiled;
    }

    private static RuleMatcher[] byType(List<AccessRule> rules, Effect effect) {
        RuleMatcher[] matchers = new RuleMatcher[TYPES];
        for (ResourceType type : ResourceType.values()) {
            List<AccessRule> ofType = new ArrayList<>(rules);
            ofType.removeIf(rule -> rule.effect() != effect || rule.resourceType() != type);
            matchers[type.ordinal()] =
                    ofType.isEmpty() ? RuleMatcher.NONE : new RuleMatcher(ofType);
        }
        return matchers;
    }

    /** Returns true if any rule refers to the client id. */
    boolean usesClientIds() {
        return usesClientIds;
    }

    /**
     * Returns true if the rules allow the operation.
     *
     * @param client null if there is no client id
     */
    boolean allowed(
            Principal principal,
            String host,
            @Nullable Client client,
            Operation operation,
            ResourceType type,
            String name) {
        if (open) {
            return true;
        }
        Map<String, Page> tenant = pages.get(principal.tenant());
        if (tenant == null) {
            return false;
        }
        Page own = tenant.get(principal.name());
        Page everyone = tenant.get(RulePrincipals.EVERYONE);
        int bit = Operations.bit(operation);
        int index = type.ordinal();
        if (denies(own, index, bit, host, client, name)
                || denies(everyone, index, bit, host, client, name)) {
            return false;
        }
        return allows(own, index, bit, host, client, name)
                || allows(everyone, index, bit, host, client, name);
    }

    private static boolean denies(
            @Nullable Page page,
            int type,
            int bit,
            String host,
            @Nullable Client client,
            String name) {
        return page != null && page.denies(type, bit, host, client, name);
    }

    private static boolean allows(
            @Nullable Page page,
            int type,
            int bit,
            String host,
            @Nullable Client client,
            String name) {
        return page != null && page.allows(type, bit, host, client, name);
    }
}
