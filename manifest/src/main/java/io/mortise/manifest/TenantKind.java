// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.manifest.client.ApiException;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Isolated tenants. The declared quotas are all of a tenant's: the others are removed. A tenant is
 * never pruned.
 */
final class TenantKind implements Kind {
    static final TenantKind INSTANCE = new TenantKind();

    private static final JsonNode NONE = JsonNodeFactory.instance.missingNode();
    private static final int BATCH_SIZE = 250;
    private static final List<Field> FIELDS =
            List.of(
                    Field.required(
                            "name",
                            "The tenant's name. It is created or isolated, but never deleted."),
                    Field.optional(
                            "quotas",
                            Field.Type.SETTINGS,
                            "All of the tenant's quotas, such as stored.bytes: 50GB."));

    private TenantKind() {}

    @Override
    public String name() {
        return "tenant";
    }

    @Override
    public List<Field> fields() {
        return FIELDS;
    }

    @Override
    public boolean hasPrefix() {
        return false;
    }

    @Override
    public String uniqueKey(String tenant, Resource resource) {
        return resource.name();
    }

    @Override
    public void plan(Planner planner) {
        if (planner.declared(this).isEmpty()) {
            return;
        }
        Map<String, JsonNode> existing = planner.api().list("tenants", "name");
        for (Planner.Validated tenant : planner.validate(this, BATCH_SIZE)) {
            put(planner, tenant, existing.getOrDefault(tenant.resource().name(), NONE));
        }
    }

    private void put(Planner planner, Planner.Validated tenant, JsonNode current) {
        String name = tenant.resource().name();
        boolean isolated = current.path("isolated").asBoolean();
        JsonNode before = current.path("limits");
        JsonNode after = tenant.result().path("limits");
        Set<String> keys = new TreeSet<>();
        before.fieldNames().forEachRemaining(keys::add);
        after.fieldNames().forEachRemaining(keys::add);
        keys.removeIf(key -> before.path(key).equals(after.path(key)));
        if (isolated && keys.isEmpty()) {
            return;
        } else if (planner.isConfined()) {
            planner.refuse(
                    tenant.resource(),
                    isolated ? "quotas" : "name",
                    "a manifest that is applied to a chosen tenant cannot "
                            + (isolated ? "change its quotas" : "create that tenant"));
            return;
        }
        List<String> details = new ArrayList<>();
        if (!isolated && !current.isMissingNode()) {
            details.add("in use already, and becomes isolated");
        }
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        for (String key : keys) {
            body.withObjectProperty("quotas").set(key, after.get(key)); // Null removes it.
            details.add(
                    key
                            + ": "
                            + (isolated ? before.path(key).asText("none") + " -> " : "")
                            + after.path(key).asText("none"));
        }
        planner.add(
                Stage.TENANTS,
                new Change(
                        isolated ? Change.Action.UPDATE : Change.Action.CREATE,
                        name,
                        name(),
                        name,
                        details),
                () -> planner.api().sendToBroker("PUT", TenantApi.path("tenants", name), body));
    }

    /**
     * Warns of the tenants that a plan would bring into use without declaring them, which is what a
     * mistyped name does.
     *
     * @param api the client for the caller's own tenant
     */
    static List<String> undeclared(TenantApi api, List<Change> changes) {
        Set<String> unknown =
                changes.stream().map(Change::tenant).collect(Collectors.toCollection(TreeSet::new));
        unknown.remove(api.tenant());
        changes.stream()
                .filter(it -> it.kind().equals(INSTANCE.name()))
                .forEach(it -> unknown.remove(it.name()));
        if (unknown.isEmpty()) {
            return List.of();
        }
        try {
            unknown.removeAll(api.list("tenants", "name").keySet());
        } catch (ApiException refused) {
            if (refused.status() != 403) {
                throw refused;
            }
            return List.of(); // The caller has rules in these tenants, so they exist.
        }
        return unknown.stream()
                .map(
                        it ->
                                "tenant '"
                                        + it
                                        + "' is new, and will not be isolated: check its spelling"
                                        + " and case, or declare it in 'tenants'")
                .toList();
    }

    /** Explains why a user's other resources were refused in tenants that the plan would create. */
    static List<Problem> missingRights(
            Map<String, List<Document>> documents, List<Change> changes) {
        return changes.stream()
                .filter(
                        it ->
                                it.kind().equals(INSTANCE.name())
                                        && it.action() == Change.Action.CREATE)
                .flatMap(it -> documents.getOrDefault(it.name(), List.of()).stream().limit(1))
                .map(
                        it ->
                                it.place()
                                        .problem(
                                                "a user has no rights in a tenant that is not"
                                                    + " created yet: apply on the broker's machine"
                                                    + " or with the admin token, or apply the"
                                                    + " section 'tenants' first"))
                .toList();
    }

    /** An export with a prefix is only a part of the tenant, so it does not declare the tenant. */
    @Override
    public List<ObjectNode> export(TenantApi api, String prefix) {
        if (!prefix.isEmpty() || api.tenant().equals("default")) {
            return List.of();
        }
        JsonNode row = api.list("tenants", "name").getOrDefault(api.tenant(), NONE);
        if (!row.path("isolated").asBoolean()) {
            return List.of();
        }
        ObjectNode tenant = JsonNodeFactory.instance.objectNode().put("name", api.tenant());
        return List.of(
                row.path("limits").isEmpty() ? tenant : tenant.set("quotas", row.path("limits")));
    }
}
