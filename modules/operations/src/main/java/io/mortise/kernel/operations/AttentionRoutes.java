// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.attention.AttentionList;
import io.mortise.kernel.node.Finding;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** {@code /attention}: the entries of the request's tenant that the caller may see. */
final class AttentionRoutes {
    record Row(
            String kind, String name, String cause, long ageSeconds, String remedy, String link) {}

    private AttentionRoutes() {}

    static void add(AdminRouter router, AttentionList list) {
        router.route("GET", "/attention", Right.CHECKED_BY_HANDLER, call -> answer(call, list));
    }

    private static Object answer(AdminCall call, AttentionList list) {
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("entries", rows(call, list));
        list.staleSeconds().ifPresent(it -> answer.put("staleSeconds", it));
        return answer;
    }

    private static List<Row> rows(AdminCall call, AttentionList list) {
        call.query();
        call.principal(); // A caller that may not enter the tenant would get an empty list.
        return list.entries().stream()
                .filter(it -> it.finding().tenant().equals(call.tenant()))
                .filter(it -> it.finding().visible().test(call))
                .map(it -> row(it.finding(), list.ageSeconds(it)))
                .toList();
    }

    private static Row row(Finding it, long ageSeconds) {
        return new Row(
                it.kind().label(),
                it.name(),
                it.cause(),
                ageSeconds,
                it.kind().remedy(),
                it.link());
    }
}
