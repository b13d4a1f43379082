// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.manifest.client.AdminApi;
import io.mortise.manifest.client.ApiException;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the groups of the caller. The API lists only those of stored users. For a caller whose
 * groups come from a token, a certificate or a directory, this class asks the broker whether a rule
 * of the group decides a request that it matches. A group without such a rule is not found.
 */
final class CallerGroups {
    private final Planner planner;
    private final Map<String, JsonNode> storedUsers;
    private final List<StoredRule> storedRules;
    private final Map<String, Boolean> known = new HashMap<>();

    CallerGroups(Planner planner, Map<String, JsonNode> storedUsers, List<StoredRule> storedRules) {
        this.planner = planner;
        this.storedUsers = storedUsers;
        this.storedRules = storedRules;
    }

    boolean contains(String group) {
        if (planner.caller().owner()) {
            return false;
        }
        JsonNode user = storedUsers.get(planner.caller().user());
        return user == null
                ? known.computeIfAbsent(group, this::askBroker)
                : user.path("groups").valueStream().anyMatch(it -> it.asText().equals(group));
    }

    private boolean askBroker(String group) {
        String principal = "Group:" + group;
        for (StoredRule rule : storedRules) {
            if (rule.principal().equals(principal) && rule.matchesItsOwnPattern()) {
                JsonNode answer;
                try {
                    answer = planner.api().get(checkPath(rule));
                } catch (ApiException refused) {
                    if (refused.status() != 403) {
                        throw refused;
                    }
                    return false; // The caller may not describe itself.
                }
                List<StoredRule> deciding =
                        answer.path("rules").valueStream().map(StoredRule::new).toList();
                if (deciding.stream().anyMatch(it -> it.principal().equals(principal))) {
                    return true;
                }
                // Only another principal's denial can hide a rule that applies.
                if (rule.denies() || deciding.stream().noneMatch(StoredRule::denies)) {
                    return false;
                }
            }
        }
        return false;
    }

    private String checkPath(StoredRule rule) {
        String operation = rule.word("operation");
        String host = rule.row().path("host").asText();
        String path = AdminApi.withParameter("/rules/check", "user", planner.caller().user());
        path =
                AdminApi.withParameter(
                        path, "operation", operation.equals("all") ? "describe" : operation);
        path = AdminApi.withParameter(path, "resource", rule.word("resource"));
        path = AdminApi.withParameter(path, "name", rule.pattern());
        return host.equals("*")
                ? path
                : AdminApi.withParameter(path, "host", host.replaceFirst("/.*", ""));
    }
}
