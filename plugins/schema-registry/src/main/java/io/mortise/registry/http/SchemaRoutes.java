// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.http;

import static io.mortise.registry.store.RegistryException.SCHEMA_NOT_FOUND;

import io.mortise.registry.store.Catalog;
import io.mortise.registry.store.RegistryException;
import io.mortise.registry.store.StoredSchema;
import io.mortise.registry.store.SubjectVersion;
import io.mortise.registry.store.Version;
import io.mortise.registry.type.Json;
import io.mortise.registry.type.SchemaType;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** {@code /schemas}: finds schemas by their ids. */
final class SchemaRoutes {
    private static final int MAX_LISTED = 1_000;
    private static final int MAX_LISTED_BYTES = 32 << 20;

    private SchemaRoutes() {}

    static void addTo(Routes routes) {
        routes.add("GET /schemas/ids/*", call -> view(call, byId(call)));
        routes.add("GET /schemas/ids/*/schema", call -> Views.text(call, byId(call)));
        routes.add("GET /schemas/ids/*/versions", call -> call.page(uses(call, byId(call))));
        routes.add(
                "GET /schemas/ids/*/subjects",
                call -> call.page(uses(call, byId(call)).map(SubjectVersion::subject).distinct()));
        routes.add(
                "GET /schemas/guids/*",
                call ->
                        view(
                                call,
                                readable(call, call.catalog().idsOf(call.variables().getFirst()))));
        routes.add("GET /schemas/guids/*/ids", SchemaRoutes::idsOfGuid);
        routes.add("GET /schemas/types", _ -> SchemaType.values());
        routes.add("GET /schemas", SchemaRoutes::list);
        routes.add("GET /contexts", _ -> List.of("."));
        routes.add("GET /", _ -> Map.of());
    }

    private static Object view(Call call, StoredSchema schema) {
        if (call.flag("includeSubjects")) {
            List<String> subjects =
                    uses(call, schema).map(SubjectVersion::subject).distinct().toList();
            return Views.schema(call, schema).set("subjects", Json.of(subjects));
        }
        return schema.type() == SchemaType.PROTOBUF
                ? Views.schema(call, schema)
                : new Routes.Text(schema.jsonText());
    }

    private static Object idsOfGuid(Call call) {
        return call.catalog().idsOf(call.variables().getFirst()).stream()
                .filter(call.caller()::mayRead)
                .sorted()
                .map(id -> Map.of("context", ".", "id", id))
                .toList();
    }

    private static StoredSchema byId(Call call) {
        int id = Call.number(call.variables().getFirst(), Integer.MIN_VALUE);
        if (id == Integer.MIN_VALUE) {
            throw Routes.notFound();
        }
        return readable(call, Set.of(id));
    }

    /** A schema that no subject has is the remainder of an interrupted change. */
    private static StoredSchema readable(Call call, Set<Integer> ids) {
        String name = call.variables().getFirst();
        boolean exists = false;
        for (int id : ids) {
            if (call.caller().mayRead(id)) {
                return call.catalog().schema(id);
            }
            exists |= !call.catalog().subjectsOf(id).isEmpty();
        }
        throw exists
                ? new RegistryException(
                        RegistryException.DENIED,
                        "The user may describe no topic whose subjects use schema " + name)
                : new RegistryException(SCHEMA_NOT_FOUND, "Schema " + name + " not found");
    }

    private static Stream<SubjectVersion> uses(Call call, StoredSchema schema) {
        return call.catalog()
                .usesOf(schema.id(), call.flag("deleted"))
                .filter(it -> call.caller().maySee(it.subject()));
    }

    private static Object list(Call call) {
        Catalog catalog = call.catalog();
        boolean withDeleted = call.flag("deleted");
        boolean latestOnly = call.flag("latestOnly");
        Stream<Map.Entry<String, Version>> all =
                SubjectRoutes.visible(call)
                        .flatMap(
                                subject -> {
                                    List<Version> versions = catalog.versions(subject, withDeleted);
                                    return versions.stream()
                                            .skip(latestOnly ? Math.max(0, versions.size() - 1) : 0)
                                            .map(it -> Map.entry(subject, it));
                                });
        List<Map.Entry<String, Version>> page = call.page(all, MAX_LISTED);
        if (page.stream()
                        .mapToLong(it -> catalog.schema(it.getValue().id()).definition().length())
                        .sum()
                > MAX_LISTED_BYTES) {
            throw new RegistryException(
                    RegistryException.TOO_LARGE,
                    "The response would exceed 32 MB. Ask for fewer schemas with 'limit' and"
                            + " 'offset'");
        }
        return page.stream().map(it -> Views.version(call, it.getKey(), it.getValue())).toList();
    }
}
