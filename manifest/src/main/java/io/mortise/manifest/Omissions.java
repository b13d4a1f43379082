// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.manifest.client.ApiException;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Finds what restricts access on a broker, but is not in its export. The warnings become comments,
 * so they have no counts that would change the file with every ban.
 */
final class Omissions {
    private static final int MAX_NAMED_TENANTS = 10;

    private final TenantApi api;
    private final List<String> warnings = new ArrayList<>();
    private final List<String> restrictions = new ArrayList<>();

    private Omissions(TenantApi api) {
        this.api = api;
    }

    /**
     * Finds the omissions of an export.
     *
     * @param tenantChosen false if the user may take the export for that of the whole broker
     */
    static Omissions of(TenantApi api, boolean tenantChosen, String prefix) {
        var omissions = new Omissions(api);
        omissions.check(
                "bans, permissions and limits",
                () -> omissions.findTenantSettings(prefix),
                omissions::addRestriction);
        if (!prefix.isEmpty()) {
            omissions.check(
                    "denials outside the prefix",
                    () -> omissions.findDenials(prefix),
                    omissions::add);
        } else if (!tenantChosen) {
            omissions.check("other tenants", omissions::findOtherTenants, omissions::add);
        }
        return omissions;
    }

    /** Returns a warning for each omission. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /**
     * Returns the restrictions that exist or cannot be ruled out, and that no manifest can declare.
     */
    List<String> restrictions() {
        return List.copyOf(restrictions);
    }

    private void addRestriction(String subject) {
        restrictions.add(subject);
        add(subject);
    }

    /** Runs a search, and passes its subject to {@code unknown} if the broker refuses it. */
    private void check(String subject, Runnable search, Consumer<String> unknown) {
        try {
            search.run();
        } catch (ApiException refused) {
            if (refused.status() != 404) {
                unknown.accept(
                        "any %s, which cannot be listed: %s"
                                .formatted(subject, refused.getMessage()));
            }
        }
    }

    private void add(String subject) {
        warnings.add("this export omits " + subject);
    }

    private void findTenantSettings(String prefix) {
        JsonNode tenant = api.get(TenantApi.path("tenants", api.tenant()));
        tenant.path("restrictions").forEach(it -> addRestriction(it.asText()));
        if (!prefix.isEmpty() && tenant.path("isolated").asBoolean()) {
            add("the isolation and the quotas of the tenant, because it has a prefix");
        }
    }

    private void findDenials(String prefix) {
        Set<String> groups =
                api.list("users", "name").values().stream()
                        .filter(it -> it.path("name").asText().startsWith(prefix))
                        .flatMap(it -> it.path("groups").valueStream())
                        .map(JsonNode::asText)
                        .collect(Collectors.toSet());
        StoredRule.all(api).stream()
                .filter(it -> it.denies() && it.appliesTo("*", groups))
                .map(StoredRule::principal)
                .filter(it -> !StoredRule.nameIn(it).startsWith(prefix))
                .distinct()
                .forEach(it -> add("the denials for " + it + ", which is outside the prefix"));
    }

    private void findOtherTenants() {
        List<String> others =
                api.list("tenants", "name").keySet().stream()
                        .filter(it -> !it.equals(api.tenant()))
                        .toList();
        if (!others.isEmpty()) {
            String names =
                    others.stream().limit(MAX_NAMED_TENANTS).collect(Collectors.joining(", "));
            add(
                    "the other tenants (%s%s); export each with --tenant"
                            .formatted(names, others.size() > MAX_NAMED_TENANTS ? ", ..." : ""));
        }
    }
}
