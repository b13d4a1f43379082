// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.manifest.client.ApiException;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds what restricts access on a broker, but is not in its export. The warnings become comments,
 * so they have no counts that would change the file with every ban.
 */
final class Omissions {
    private static final int MAX_NAMED_TENANTS = 10;
    private static final String PROTOCOL_SETTINGS = "permissions and limits of protocols";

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
        omissions.check("bans", omissions::findBans);
        omissions.check(PROTOCOL_SETTINGS, () -> omissions.findTenantSettings(prefix));
        if (!prefix.isEmpty()) {
            omissions.check("denials outside the prefix", () -> omissions.findDenials(prefix));
        } else if (!tenantChosen) {
            omissions.check("other tenants", omissions::findOtherTenants);
        }
        return omissions;
    }

    /** Returns a warning for each omission. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns the restrictions that are known to exist, and that no manifest can declare. */
    List<String> restrictions() {
        return List.copyOf(restrictions);
    }

    private void addRestriction(String subject) {
        restrictions.add(subject);
        add(subject);
    }

    /** A refusal does not fail the export, which needs none of these requests. */
    private void check(String subject, Runnable search) {
        try {
            search.run();
        } catch (ApiException refused) {
            if (refused.status() != 404) {
                addUnknown(subject, String.valueOf(refused.getMessage()));
            }
        }
    }

    private void add(String subject) {
        warnings.add("this export omits " + subject);
    }

    private void addUnknown(String subject, String cause) {
        add("any %s, which cannot be listed: %s".formatted(subject, cause));
    }

    private void findBans() {
        if (!api.get("/bans?limit=1").path("bans").isEmpty()) {
            addRestriction("the bans; see 'mortise ban list'");
        }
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
