// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.RulePut;
import io.mortise.kernel.metadata.MetadataRecord.RuleRemoved;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Reads and changes the access rules in the metadata. Thread-safe. */
public final class AccessRules {
    private static final int MAX_RULES = 100_000;

    private final Metadata metadata;

    public AccessRules(Metadata metadata) {
        this.metadata = metadata;
    }

    /** Returns the rules of all tenants, in no particular order. */
    public List<AccessRule> all() {
        return List.copyOf(metadata.image().rules().values());
    }

    /** Returns the rules of a tenant, sorted by id. */
    public List<AccessRule> all(TenantId tenant) {
        List<AccessRule> rules = new ArrayList<>(metadata.image().rules().values());
        rules.removeIf(rule -> !rule.tenant().equals(tenant));
        rules.sort(Comparator.comparing(AccessRule::id));
        return rules;
    }

    /** Returns the allow and deny rules that match a request, sorted by id. */
    public List<AccessRule> matching(
            Principal principal, String host, Operation operation, ResourceType type, String name) {
        int bit = Operations.bit(operation);
        List<String> groups = Membership.groups(metadata.image(), principal);
        return all(principal.tenant()).stream()
                .filter(rule -> rule.resourceType() == type)
                .filter(rule -> RulePrincipals.appliesTo(rule, principal, groups))
                .filter(
                        rule ->
                                new RuleMatcher(List.of(rule))
                                        .matches(bit, principal, host, null, name))
                .toList();
    }

    /** Returns the rule with this id, or null. */
    public @Nullable AccessRule find(String id) {
        return metadata.image().rules().find(id);
    }

    /** Adds a rule. Does nothing if it already exists. */
    public CompletionStage<Void> add(AccessRule rule) {
        return metadata.change(
                image -> {
                    if (rule.equals(image.rules().find(rule.id()))) {
                        return Change.of(List.of());
                    }
                    if (image.rules().size() >= MAX_RULES) {
                        throw tooMany();
                    }
                    return Change.of(List.of(record(rule)));
                });
    }

    /** Removes and adds rules atomically. Skips rules that are already absent or present. */
    public CompletionStage<Void> change(
            Collection<AccessRule> removed, Collection<AccessRule> added) {
        return metadata.change(
                AccessInvariants.keepingClosed(image -> change(image, removed, added)));
    }

    Change<Void> change(
            MetadataImage image, Collection<AccessRule> removed, Collection<AccessRule> added) {
        Set<String> stay = new HashSet<>();
        added.forEach(rule -> stay.add(rule.id()));
        List<MetadataRecord> records = new ArrayList<>();
        for (AccessRule rule : removed) {
            if (image.rules().find(rule.id()) != null && !stay.contains(rule.id())) {
                records.add(new RuleRemoved(rule.id()));
            }
        }
        int rules = image.rules().size() - records.size();
        for (AccessRule rule : added) {
            if (!rule.equals(image.rules().find(rule.id()))) {
                records.add(record(rule));
                rules++;
            }
        }
        if (rules > MAX_RULES) {
            throw tooMany();
        }
        return Change.of(records);
    }

    private static RefusedException tooMany() {
        return new RefusedException(
                Reason.QUOTA_EXCEEDED,
                "cannot add the rule: the maximum is " + MAX_RULES + " rules");
    }

    /**
     * Removes a rule; fails with UNKNOWN_RESOURCE if there is none of that id.
     *
     * @param administered the tenant that must keep an administrator, or null
     */
    public CompletionStage<Void> remove(String id, @Nullable TenantId administered) {
        Metadata.Decision<Void> removal =
                image -> {
                    if (image.rules().find(id) == null) {
                        throw new RefusedException(
                                Reason.UNKNOWN_RESOURCE, "there is no rule '" + id + "'");
                    }
                    return Change.of(List.of(new RuleRemoved(id)));
                };
        return metadata.change(
                AccessInvariants.keepingAdministrator(
                        administered, AccessInvariants.keepingClosed(removal)));
    }

    /**
     * Returns the rules that allow something to a user by name. A user of the default tenant takes
     * its name into other tenants, so their rules count unless they have a user of that name.
     */
    static List<AccessRule> grantsTo(MetadataImage image, TenantId tenant, String name) {
        String principal = AccessRule.USER + name;
        return image.rules().values().stream()
                .filter(
                        it ->
                                it.effect() == AccessRule.Effect.ALLOW
                                        && it.principal().equals(principal))
                .filter(
                        it ->
                                it.tenant().equals(tenant)
                                        || (tenant.equals(TenantId.DEFAULT)
                                                && !isKnown(image, it.tenant(), name)))
                .toList();
    }

    private static boolean isKnown(MetadataImage image, TenantId tenant, String name) {
        return image.users().find(new MetadataImage.UserKey(tenant, name)) != null
                || Membership.find(image, new Principal(tenant, name, false)) != null;
    }

    private RulePut record(AccessRule rule) {
        return new RulePut(
                rule.id(),
                rule.tenant().name(),
                rule.effect().name(),
                rule.principal(),
                rule.host(),
                rule.resourceType().name(),
                rule.patternType().name(),
                rule.pattern(),
                rule.operation().name());
    }
}
