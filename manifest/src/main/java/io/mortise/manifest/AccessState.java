// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The declared and the stored users and rules of one tenant. Users and rules are planned from the
 * same state, because the broker stores a role as a set of rules.
 */
final class AccessState {
    /** Small, because each password takes as long to compare as a login. */
    private static final int USERS_PER_REQUEST = 4;

    private static final int RULES_PER_REQUEST = 500;

    private final Planner planner;
    private final Map<String, JsonNode> storedUsers;
    private final List<StoredRule> storedRules;
    private final Map<String, List<StoredRule>> roleRules;
    private final Set<String> storedRuleIds;
    private final List<Planner.Validated> declaredUsers;
    private final Map<String, StoredRule> declaredRules = new LinkedHashMap<>();
    private final Map<String, Resource> declarations = new HashMap<>();
    private final CallerGroups callerGroups;
    private final RuleOrder order;
    private boolean changes;

    private AccessState(Planner planner) {
        this.planner = planner;
        this.storedUsers = planner.api().list("users", "name");
        this.storedRules = StoredRule.all(planner.api());
        this.storedRuleIds = storedRules.stream().map(StoredRule::id).collect(Collectors.toSet());
        this.roleRules =
                storedRules.stream().collect(Collectors.groupingBy(StoredRule::roleHolder));
        this.declaredUsers = planner.validate(UserKind.INSTANCE, USERS_PER_REQUEST);
        for (Planner.Validated rule : planner.validate(RuleKind.INSTANCE, RULES_PER_REQUEST)) {
            rule.result()
                    .path("rules")
                    .valueStream()
                    .map(StoredRule::new)
                    .forEach(
                            it -> {
                                declaredRules.put(it.id(), it);
                                declarations.put(it.id(), rule.resource());
                            });
        }
        this.callerGroups = new CallerGroups(planner, storedUsers, storedRules);
        this.order =
                new RuleOrder(
                        Stream.concat(storedRules.stream(), declaredRules.values().stream())
                                .toList());
    }

    static AccessState of(Planner planner) {
        return planner.shared(AccessState.class, AccessState::new);
    }

    Map<String, JsonNode> storedUsers() {
        return storedUsers;
    }

    List<StoredRule> storedRules() {
        return storedRules;
    }

    /** Returns the order of the rules, which is complete once the users are planned. */
    RuleOrder order() {
        return order;
    }

    boolean isStored(String ruleId) {
        return storedRuleIds.contains(ruleId);
    }

    /** Returns the stored rules that the broker removes when it replaces a user's role. */
    List<StoredRule> roleRules(String user) {
        return roleRules.getOrDefault(user, List.of());
    }

    List<Planner.Validated> declaredUsers() {
        return declaredUsers;
    }

    /**
     * Returns the rules of the section {@code rules} by id, with {@code resource: all} expanded.
     */
    Map<String, StoredRule> declaredRules() {
        return declaredRules;
    }

    /** Returns the ids of the rules for which a user's declared role stands. */
    static Set<String> declaredRoleRules(Planner.Validated user) {
        return user.result()
                .path("roleRules")
                .valueStream()
                .map(JsonNode::asText)
                .collect(Collectors.toSet());
    }

    /** Returns true if a rule names the caller, or one of its groups. */
    boolean appliesToCaller(StoredRule rule) {
        String name = StoredRule.nameIn(rule.principal());
        return rule.isForGroup() ? callerGroups.contains(name) : planner.caller().is(name);
    }

    /** Returns the entry of the manifest that a declared rule comes from. */
    Resource declaration(StoredRule rule) {
        return Objects.requireNonNull(declarations.get(rule.id()));
    }

    /** Adds a step that changes users or rules. */
    void add(Step step) {
        JsonNode users = planner.api().get("/users");
        if (!changes && users.path("authoritative").asBoolean()) {
            planner.refuse(
                    "users or rules differ, but the broker's users.yaml is authoritative and would"
                            + " undo the change at the next start or failover: change them there");
        } else if (!changes && users.path("open").asBoolean()) {
            planner.warn(
                    "the broker has no user and no rule. From the first one on, it refuses what no"
                            + " rule allows");
        }
        changes = true;
        planner.add(step);
    }
}
