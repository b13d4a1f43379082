// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import io.mortise.manifest.client.AdminApi;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Refuses to delete a broker's last user and rule, after which it would allow everything. */
final class OpenBrokerCheck {
    private OpenBrokerCheck() {}

    static List<Problem> problems(
            AdminApi api,
            Caller caller,
            Map<String, List<Document>> documents,
            List<Change> changes) {
        Set<String> kinds = Set.of(UserKind.INSTANCE.name(), RuleKind.INSTANCE.name());
        List<Change> access = changes.stream().filter(it -> kinds.contains(it.kind())).toList();
        if (access.isEmpty()
                || access.stream().anyMatch(it -> it.action() == Change.Action.CREATE)) {
            return List.of();
        }
        Set<String> tenants = new LinkedHashSet<>(documents.keySet());
        if (caller.owner()) {
            tenants.addAll(
                    new TenantApi(api, caller.tenant(), _ -> {}).list("tenants", "name").keySet());
        } else if (!tenants.contains(caller.tenant())) {
            return List
                    .of(); // The rules that admit the caller are in a tenant that does not change.
        }
        Set<Change> planned = Set.copyOf(access);
        if (tenants.stream().anyMatch(it -> keepsAny(new TenantApi(api, it, _ -> {}), planned))) {
            return List.of();
        }
        Document first =
                Objects.requireNonNull(documents.get(access.getFirst().tenant())).getFirst();
        return List.of(
                first.place()
                        .problem(
                                "pruning would delete the broker's last user and rule, after which"
                                        + " every client may do everything: declare one"));
    }

    private static boolean keepsAny(TenantApi api, Set<Change> planned) {
        Set<String> users = api.list("users", "name").keySet();
        return !users.stream()
                        .allMatch(it -> planned.contains(deletion(api, UserKind.INSTANCE, it)))
                || !StoredRule.all(api).stream()
                        .allMatch(
                                it ->
                                        users.contains(it.roleHolder())
                                                || planned.contains(
                                                        deletion(
                                                                api,
                                                                RuleKind.INSTANCE,
                                                                it.toString())));
    }

    private static Change deletion(TenantApi api, Kind kind, String name) {
        return new Change(Change.Action.DELETE, api.tenant(), kind.name(), name, List.of());
    }
}
