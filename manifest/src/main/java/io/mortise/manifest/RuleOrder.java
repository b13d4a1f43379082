// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Orders the changes of allowing rules around the changes of users, so that no state during an
 * apply allows what both the old and the new state deny.
 *
 * <p>Denials are added first and removed last, so those of both states hold throughout. It remains
 * to ensure that a user in its old form gets no new rule, and a user in its new form no old rule.
 * Removing all old rules before the users change, and adding all new ones afterwards, would do so.
 * But then every edited rule would refuse its clients while passwords are hashed. So a rule takes
 * that order only if a changing user could misuse it. All others are added first and removed last.
 */
final class RuleOrder {
    /**
     * A change of one user.
     *
     * @param before its groups before the change
     * @param after its groups after the change
     */
    record UserChange(
            String name,
            Change.Action action,
            boolean changesSecret,
            Set<String> before,
            Set<String> after) {}

    private final Set<String> deniedGroups;
    private final List<UserChange> users = new ArrayList<>();

    /** Creates the order for a tenant, given its stored and its declared rules. */
    RuleOrder(List<StoredRule> rules) {
        deniedGroups =
                rules.stream()
                        .filter(it -> it.denies() && it.isForGroup())
                        .map(it -> StoredRule.nameIn(it.principal()))
                        .collect(Collectors.toSet());
    }

    void add(UserChange change) {
        users.add(change);
    }

    /** Returns true if a new rule may be added only after the users have changed. */
    boolean addsLate(StoredRule rule) {
        return !rule.denies()
                && users.stream()
                        .filter(it -> rule.appliesTo(it.name(), it.before()))
                        .anyMatch(
                                it ->
                                        it.action() == Change.Action.DELETE
                                                || (it.action() == Change.Action.UPDATE
                                                        && it.changesSecret())
                                                || !rule.appliesTo(it.name(), it.after())
                                                || hasFurtherDenials(it.after(), it.before()));
    }

    /** Returns true if an old rule must be removed before the users change. */
    boolean removesEarly(StoredRule rule) {
        return !rule.denies()
                && users.stream()
                        .filter(it -> it.action() != Change.Action.DELETE)
                        .filter(it -> rule.appliesTo(it.name(), it.after()))
                        .anyMatch(
                                it ->
                                        it.action() == Change.Action.CREATE
                                                || !rule.appliesTo(it.name(), it.before())
                                                || hasFurtherDenials(it.before(), it.after()));
    }

    private boolean hasFurtherDenials(Set<String> groups, Set<String> others) {
        return groups.stream().anyMatch(it -> deniedGroups.contains(it) && !others.contains(it));
    }
}
