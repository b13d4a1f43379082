// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

final class RuleOrderTest {
    private static final List<StoredRule> RULES =
            List.of(
                    rule("allow", "User:*"),
                    rule("allow", "User:ann"),
                    rule("allow", "Group:a"),
                    rule("deny", "Group:a"),
                    rule("deny", "Group:b"));

    /** The states of the user: absent, or with each set of groups. */
    private static final List<User> USERS =
            List.of(
                    new User(false, Set.of()),
                    new User(true, Set.of()),
                    new User(true, Set.of("a")),
                    new User(true, Set.of("b")),
                    new User(true, Set.of("a", "b")));

    private record User(boolean exists, Set<String> groups) {
        boolean isAllowedBy(List<StoredRule> rules) {
            List<StoredRule> own =
                    rules.stream().filter(it -> it.appliesTo("ann", groups)).toList();
            return exists && !own.isEmpty() && own.stream().noneMatch(StoredRule::denies);
        }
    }

    @Test
    void noStateAllowsWhatTheOldAndTheNewOneDeny() {
        for (int oldRules = 0; oldRules < 1 << RULES.size(); oldRules++) {
            for (int newRules = 0; newRules < 1 << RULES.size(); newRules++) {
                for (User before : USERS) {
                    for (User after : USERS) {
                        check(subset(oldRules), subset(newRules), before, after);
                    }
                }
            }
        }
    }

    /** The most permissive states are those just before and just after the user's change. */
    private static void check(
            List<StoredRule> oldRules, List<StoredRule> newRules, User before, User after) {
        if (before.isAllowedBy(oldRules) || after.isAllowedBy(newRules)) {
            return;
        }
        var order = new RuleOrder(Stream.concat(oldRules.stream(), newRules.stream()).toList());
        if (!before.equals(after)) {
            Change.Action action =
                    !before.exists()
                            ? Change.Action.CREATE
                            : after.exists() ? Change.Action.UPDATE : Change.Action.DELETE;
            order.add(
                    new RuleOrder.UserChange(
                            "ann", action, false, before.groups(), after.groups()));
        }
        List<StoredRule> first = new ArrayList<>(oldRules);
        newRules.stream().filter(it -> !order.addsLate(it)).forEach(first::add);
        List<StoredRule> last = new ArrayList<>(newRules);
        oldRules.stream().filter(it -> !order.removesEarly(it)).forEach(last::add);

        assertThat(before.isAllowedBy(first) || after.isAllowedBy(last))
                .as("%s with %s, then %s with %s", before, oldRules, after, newRules)
                .isFalse();
    }

    @Test
    void editedRuleStaysInForceWhileAMemberJoinsAnotherGroup() {
        StoredRule rule = rule("allow", "Group:a");
        var order = new RuleOrder(List.of(rule));

        order.add(
                new RuleOrder.UserChange(
                        "ann", Change.Action.UPDATE, false, Set.of("a"), Set.of("a", "c")));

        assertThat(order.addsLate(rule)).isFalse();
        assertThat(order.removesEarly(rule)).isFalse();
    }

    @Test
    void replacedPasswordGetsNoNewRight() {
        StoredRule rule = rule("allow", "User:ann");
        var order = new RuleOrder(List.of(rule));

        order.add(new RuleOrder.UserChange("ann", Change.Action.UPDATE, true, Set.of(), Set.of()));

        assertThat(order.addsLate(rule)).isTrue();
    }

    private static List<StoredRule> subset(int bits) {
        return RULES.stream().filter(it -> (bits & (1 << RULES.indexOf(it))) != 0).toList();
    }

    private static StoredRule rule(String effect, String principal) {
        return new StoredRule(
                JsonNodeFactory.instance
                        .objectNode()
                        .put("effect", effect)
                        .put("principal", principal));
    }
}
