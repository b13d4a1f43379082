// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Refuses a denial after which the caller could not apply the manifest again, or could not remove
 * that denial. Applying the previous manifest would then not undo the mistake either.
 */
final class LockOutCheck {
    private static final Set<String> REGEXES_FOR_ALL =
            Set.of(".", ".*", ".+", "^", "^.*", "^.*$", "^.+$");

    /** A right that a plan needs even if nothing changes. */
    private record Need(String resource, String operation, String name) {}

    private final Planner planner;
    private final List<Need> needs = new ArrayList<>();

    private LockOutCheck(Planner planner) {
        this.planner = planner;
        need(TopicKind.INSTANCE, "describe", "describe_configs");
        need(ExchangeKind.INSTANCE, "describe");
        need(QueueKind.INSTANCE, "describe");
        need(UserKind.INSTANCE, "describe", "alter");
        // Rules about connectors count only in the default tenant.
        if (planner.api().tenant().equals("default")) {
            need(ConnectorKind.INSTANCE, "describe");
        }
        if (Stream.of(PolicyKind.OF_USERS, PolicyKind.OF_OPERATORS, TenantKind.INSTANCE)
                .anyMatch(it -> !planner.declared(it).isEmpty())) {
            needs.add(new Need("cluster", "describe", "broker"));
        }
    }

    private void need(Kind kind, String... operations) {
        for (Resource resource : planner.declared(kind)) {
            for (String operation : operations) {
                needs.add(new Need(kind.name(), operation, resource.name()));
            }
        }
    }

    /** Checks the denials that are new, and those of the groups that the caller joins. */
    static void run(Planner planner, AccessState access) {
        if (planner.caller().owner()) {
            return;
        }
        var check = new LockOutCheck(planner);
        for (StoredRule rule : access.declaredRules().values()) {
            if (rule.denies()
                    && !access.isStored(rule.id())
                    && (rule.principal().equals(StoredRule.USER + "*")
                            || access.appliesToCaller(rule))) {
                check.check(rule, access.declaration(rule), "");
            }
        }
        for (Planner.Validated user : access.declaredUsers()) {
            if (planner.caller().is(user.resource().name())) {
                for (JsonNode group : user.body().path("groups")) {
                    Stream.concat(
                                    access.declaredRules().values().stream(),
                                    access.storedRules().stream()
                                            .filter(
                                                    _ ->
                                                            !planner.prunes(
                                                                    RuleKind.INSTANCE,
                                                                    group.asText())))
                            .filter(
                                    it ->
                                            it.denies()
                                                    && it.principal()
                                                            .equals("Group:" + group.asText()))
                            .filter(it -> !access.appliesToCaller(it))
                            .forEach(it -> check.check(it, user.resource(), "groups"));
                }
            }
        }
    }

    private void check(StoredRule denial, Resource cause, String field) {
        String subject = denial.isForGroup() ? "*" : StoredRule.nameIn(denial.principal());
        List<Need> affected =
                Stream.concat(
                                needs.stream(),
                                Stream.of("describe", "alter")
                                        .map(it -> new Need("user", it, subject)))
                        .filter(it -> it.resource().equals(denial.word("resource")))
                        .filter(
                                it ->
                                        List.of("all", it.operation())
                                                .contains(denial.word("operation")))
                        .filter(it -> mayMatch(denial, it.name()))
                        .toList();
        if (affected.isEmpty()) {
            return;
        }
        // Only the broker knows the caller's address, and limits the time of a regular expression.
        if (denial.row().path("host").asText().equals("*")
                && (!denial.word("patternType").equals("regex")
                        || REGEXES_FOR_ALL.contains(denial.pattern()))) {
            Need lost = affected.getFirst();
            planner.refuse(
                    cause,
                    field,
                    "the rule '%s' would lock the caller out, who needs to %s the %s '%s'. A denial wins over every rule that allows, and what no rule allows is refused anyway"
                            .formatted(denial, lost.operation(), lost.resource(), lost.name()));
        } else {
            planner.warn(
                    "the rule '%s' also applies to the caller, and locks it out if it matches"
                            .formatted(denial));
        }
    }

    /** The names of the resources that a filter can match have one level. */
    private boolean mayMatch(StoredRule rule, String name) {
        String pattern = rule.pattern().replace("{user}", planner.caller().user());
        return switch (rule.word("patternType")) {
            case "literal" -> pattern.equals("*") || pattern.equals(name);
            case "prefix" -> name.startsWith(pattern);
            case "filter" -> List.of("#", "+", "+/#", name, name + "/#").contains(pattern);
            default -> true;
        };
    }
}
