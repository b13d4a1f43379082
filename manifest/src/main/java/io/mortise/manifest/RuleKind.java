// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.manifest.client.ApiException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * Access rules. A rule is identified by its content, so it is created or deleted but never updated.
 * A document's prefix applies to the name of its user or group. The rules of a stored user's role
 * belong to {@link UserKind}.
 */
final class RuleKind implements Kind {
    static final RuleKind INSTANCE = new RuleKind();

    private static final int BATCH_SIZE = 1_000;
    private static final List<Field> FIELDS =
            List.of(
                    Field.choice("effect", "Default: allow. A denial wins.", "allow", "deny"),
                    Field.required("principal", "User:NAME, User:* or Group:NAME."),
                    Field.optional("host", Field.Type.TEXT, "An address or a network. Default: *."),
                    Field.choice(
                            "resource",
                            "Default: topic. 'all' stands for each kind that clients use.",
                            "topic",
                            "group",
                            "transaction",
                            "queue",
                            "exchange",
                            "connector",
                            "plugin",
                            "user",
                            "cluster",
                            "all"),
                    Field.choice(
                            "patternType",
                            "Default: filter for a topic's pattern with + or #, otherwise literal.",
                            "literal",
                            "prefix",
                            "filter",
                            "regex"),
                    Field.required("pattern", "The names to which the rule applies; * for all."),
                    Field.choice(
                            "operation",
                            "Default: all.",
                            "read",
                            "write",
                            "create",
                            "delete",
                            "alter",
                            "describe",
                            "cluster_action",
                            "describe_configs",
                            "alter_configs",
                            "idempotent_write",
                            "configure",
                            "all"));

    private RuleKind() {}

    @Override
    public String name() {
        return "rule";
    }

    @Override
    public List<Field> fields() {
        return FIELDS;
    }

    @Override
    public String prefixedName(Resource resource) {
        return StoredRule.nameIn(resource.text("principal"));
    }

    @Override
    public @Nullable String uniqueKey(String tenant, Resource resource) {
        return null;
    }

    @Override
    public void plan(Planner planner) {
        AccessState access = AccessState.of(planner);
        Set<String> kept = new HashSet<>(access.declaredRules().keySet());
        access.declaredUsers().forEach(user -> kept.addAll(AccessState.declaredRoleRules(user)));
        Set<String> withRole = new HashSet<>(access.storedUsers().keySet());
        access.declaredUsers().forEach(user -> withRole.add(user.resource().name()));
        List<StoredRule> removed = new ArrayList<>();
        for (StoredRule rule : access.storedRules()) {
            if (kept.contains(rule.id())
                    || withRole.contains(rule.roleHolder())
                    || !planner.prunes(this, StoredRule.nameIn(rule.principal()))) {
                continue;
            }
            if (access.appliesToCaller(rule)) {
                planner.warn(
                        "rule '"
                                + rule
                                + "' is not declared, but stays because it applies to the caller");
            } else {
                removed.add(rule);
            }
        }
        List<StoredRule> added =
                access.declaredRules().values().stream()
                        .filter(rule -> !access.isStored(rule.id()))
                        .sorted(Comparator.comparing(rule -> !rule.denies()))
                        .toList();
        addSteps(planner, access, added, removed);
    }

    private void addSteps(
            Planner planner, AccessState access, List<StoredRule> added, List<StoredRule> removed) {
        Set<StoredRule> late =
                added.stream().filter(access.order()::addsLate).collect(Collectors.toSet());
        Set<StoredRule> early =
                removed.stream().filter(access.order()::removesEarly).collect(Collectors.toSet());
        boolean reorder = late.size() < added.size() || !mayOpenBroker(planner, access, early);
        for (Stage stage : List.of(Stage.RULES, Stage.RULES_AFTER_USERS)) {
            added.stream()
                    .filter(
                            it ->
                                    (reorder && late.contains(it))
                                            == (stage == Stage.RULES_AFTER_USERS))
                    .gather(Gatherers.windowFixed(BATCH_SIZE))
                    .forEach(batch -> create(planner, access, stage, batch));
        }
        for (StoredRule rule : removed) {
            Stage usual = rule.denies() ? Stage.DELETE_DENYING_RULES : Stage.DELETE_ALLOWING_RULES;
            delete(
                    planner,
                    access,
                    reorder && early.contains(rule) ? Stage.DELETE_RULES_BEFORE_USERS : usual,
                    rule);
        }
    }

    /**
     * Returns true if the broker could be without any user and rule, and so allow everything, after
     * some rules are removed and before any is added. A caller other than the owner keeps its own.
     */
    private static boolean mayOpenBroker(
            Planner planner, AccessState access, Set<StoredRule> early) {
        Set<String> users = access.storedUsers().keySet();
        boolean keepsRule =
                access.storedRules().stream()
                        .anyMatch(it -> !early.contains(it) && !users.contains(it.roleHolder()));
        boolean keepsUser =
                !users.isEmpty()
                        && (!access.declaredUsers().isEmpty()
                                || planner.surplus(UserKind.INSTANCE, users).size() < users.size());
        return planner.caller().owner() && !keepsRule && !keepsUser;
    }

    /** The broker adds a batch atomically, and rebuilds its index of rules once for it. */
    private void create(Planner planner, AccessState access, Stage stage, List<StoredRule> batch) {
        ArrayNode body = JsonNodeFactory.instance.arrayNode();
        batch.forEach(rule -> body.add(rule.toJson()));
        access.add(
                new Step(
                        stage,
                        batch.stream()
                                .map(
                                        rule ->
                                                planner.change(
                                                        Change.Action.CREATE,
                                                        this,
                                                        rule.toString(),
                                                        List.of()))
                                .toList(),
                        () -> planner.api().send("POST", "/rules", body)));
    }

    private void delete(Planner planner, AccessState access, Stage stage, StoredRule rule) {
        access.add(
                new Step(
                        stage,
                        List.of(
                                planner.change(
                                        Change.Action.DELETE, this, rule.toString(), List.of())),
                        () -> deleteIfPresent(planner.api(), rule)));
    }

    /** Rules that this apply has added may have completed a role, which it has since replaced. */
    private static void deleteIfPresent(TenantApi api, StoredRule rule) {
        try {
            api.send("DELETE", TenantApi.path("rules", rule.id()), null);
        } catch (ApiException refused) {
            if (refused.status() != 404) {
                throw refused;
            }
        }
    }

    @Override
    public List<ObjectNode> export(TenantApi api, String prefix) {
        Map<String, JsonNode> users = api.list("users", "name");
        return StoredRule.all(api).stream()
                .filter(rule -> StoredRule.nameIn(rule.principal()).startsWith(prefix))
                .filter(
                        rule -> {
                            JsonNode holder = users.get(rule.roleHolder());
                            return holder == null
                                    || !holder.path("role").equals(rule.row().path("role"));
                        })
                .map(StoredRule::toJson)
                .toList();
    }
}
