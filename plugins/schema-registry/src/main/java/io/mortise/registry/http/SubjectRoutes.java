// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.http;

import static io.mortise.registry.store.RegistryException.INVALID_SCHEMA;
import static io.mortise.registry.store.RegistryException.SCHEMA_NOT_FOUND;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.registry.store.Candidate;
import io.mortise.registry.store.Catalog;
import io.mortise.registry.store.Declaration;
import io.mortise.registry.store.Registrar;
import io.mortise.registry.store.RegistryException;
import io.mortise.registry.store.Schemas;
import io.mortise.registry.store.SubjectVersion;
import io.mortise.registry.store.Subjects;
import io.mortise.registry.store.Version;
import io.mortise.registry.type.SchemaType;
import io.mortise.spi.security.Operation;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * {@code /subjects} and {@code /compatibility}: registers, finds, compares and deletes versions.
 */
final class SubjectRoutes {
    private SubjectRoutes() {}

    static void addTo(Routes routes) {
        routes.add("GET /subjects", SubjectRoutes::list);
        routes.add("POST /subjects/*", SubjectRoutes::lookUp);
        routes.add("DELETE /subjects/*", SubjectRoutes::deleteSubject);
        routes.add("GET /subjects/*/versions", SubjectRoutes::versions);
        routes.add("POST /subjects/*/versions", SubjectRoutes::register);
        routes.add(
                "GET /subjects/*/versions/*",
                call -> Views.version(call, call.subject(), version(call)));
        routes.add("DELETE /subjects/*/versions/*", SubjectRoutes::deleteVersion);
        routes.add(
                "GET /subjects/*/versions/*/schema",
                call -> Views.text(call, call.catalog().schema(version(call).id())));
        routes.add("GET /subjects/*/versions/*/referencedby", SubjectRoutes::referrers);
        routes.add("GET /subjects/*/metadata", SubjectRoutes::byMetadata);
        routes.add("POST /compatibility/subjects/*/versions", SubjectRoutes::compare);
        routes.add("POST /compatibility/subjects/*/versions/*", SubjectRoutes::compare);
    }

    /** Returns the subjects with the parameter {@code subjectPrefix} that the caller may see. */
    static Stream<String> visible(Call call) {
        String prefix = call.parameter("subjectPrefix").replaceFirst("^:[*.]:", "");
        return call.catalog().subjects().tailSet(prefix).stream()
                .takeWhile(it -> it.startsWith(prefix))
                .filter(call.caller()::maySee);
    }

    private static Object list(Call call) {
        boolean deletedOnly = call.flag("deletedOnly");
        boolean all = call.flag("deleted") && !deletedOnly;
        return call.page(
                visible(call)
                        .filter(
                                it ->
                                        all
                                                || call.catalog().versions(it, false).isEmpty()
                                                        == deletedOnly));
    }

    private static String seenSubject(Call call) {
        call.caller().require(Operation.DESCRIBE, call.subject());
        return call.subject();
    }

    private static Object versions(Call call) {
        boolean deletedOnly = call.flag("deletedOnly");
        return call.page(
                call
                        .catalog()
                        .existingVersions(seenSubject(call), deletedOnly || call.flag("deleted"))
                        .stream()
                        .filter(it -> it.deleted() || !deletedOnly)
                        .map(Version::number));
    }

    private static Version version(Call call) {
        requireReadable(call, call.subject(), call.version());
        return call.catalog().version(call.subject(), call.version(), call.flag("deleted"));
    }

    /** A client needs the references of its schemas, whatever their subjects are called. */
    private static void requireReadable(Call call, String subject, int version) {
        if (!call.caller().maySee(subject)
                && call.catalog().referrersOf(new SubjectVersion(subject, version)).stream()
                        .noneMatch(call.caller()::mayRead)) {
            call.caller().require(Operation.DESCRIBE, subject);
        }
    }

    private static Object referrers(Call call) {
        Catalog catalog = call.catalog();
        return call.page(
                catalog
                        .referrersOf(new SubjectVersion(seenSubject(call), version(call).number()))
                        .stream()
                        .filter(
                                id ->
                                        catalog.usesOf(id, false).findAny().isPresent()
                                                && call.caller().mayRead(id))
                        .sorted());
    }

    /** Returns the latest version whose metadata has all given properties. */
    private static Object byMetadata(Call call) {
        List<String> keys = call.query().getOrDefault("key", List.of());
        List<String> values = call.query().getOrDefault("value", List.of());
        if (keys.size() != values.size()) {
            throw new RegistryException(400, "Each parameter 'key' needs a 'value'");
        }
        for (Version version :
                call.catalog()
                        .existingVersions(seenSubject(call), call.flag("deleted"))
                        .reversed()) {
            JsonNode properties =
                    call.catalog().schema(version.id()).json().at("/metadata/properties");
            if (keys.stream().map(it -> properties.path(it).textValue()).toList().equals(values)) {
                return Views.version(call, call.subject(), version);
            }
        }
        throw new RegistryException(SCHEMA_NOT_FOUND, "Schema not found");
    }

    private static Candidate candidate(Call call, JsonNode body) {
        Declaration declared = Declaration.of(body);
        declared.references().forEach(it -> requireReadable(call, it.subject(), it.version()));
        return new Schemas(call.catalog()).candidate(declared, false);
    }

    private static Object lookUp(Call call) {
        String subject = seenSubject(call);
        call.catalog().existingVersions(subject, call.flag("deleted"));
        JsonNode body = call.body();
        // The order of members means nothing in a JSON Schema.
        boolean isJson = body.path("schemaType").asText().equals(SchemaType.JSON.name());
        Version found =
                new Schemas(call.catalog())
                        .find(
                                subject,
                                candidate(call, body),
                                call.flag("normalize") || isJson,
                                call.flag("deleted"));
        if (found == null) {
            throw new RegistryException(SCHEMA_NOT_FOUND, "Schema not found");
        }
        return Views.version(call, subject, found);
    }

    private static Object register(Call call) {
        String subject = call.subject();
        call.caller().requireFor("RegisterSchema", Operation.WRITE, subject);
        JsonNode body = call.body();
        var wish =
                new Registrar.Wish(
                        positive(body, "id"),
                        positive(body, "version"),
                        body.path("guid").textValue(),
                        call.flag("normalize"));
        if (wish.id() > 0) { // The ids are shared by all subjects.
            call.caller().requireFor("RegisterSchema", Operation.ALTER_CONFIGS, Catalog.GLOBAL);
        }
        Registrar.Result result =
                call.caller()
                        .change(
                                it ->
                                        new Registrar(it, subject)
                                                .register(candidate(call, body), wish));
        Version version = result.version();
        if (result.added()) {
            call.caller()
                    .changed(
                            "RegisterSchema",
                            subject,
                            Map.of("id", "" + version.id(), "version", "" + version.number()));
        }
        return Views.version(call, subject, version);
    }

    /** Clients send 0 or -1 for an absent number. */
    private static int positive(JsonNode body, String member) {
        JsonNode number = body.path(member);
        if (body.hasNonNull(member) && !number.isInt()) {
            throw new RegistryException(
                    INVALID_SCHEMA, "The member '" + member + "' must be an integer of 32 bits");
        }
        return Math.max(0, number.intValue());
    }

    private static Object compare(Call call) {
        String subject = seenSubject(call);
        var schemas = new Schemas(call.catalog());
        List<String> faults;
        if (call.variables().size() == 1) {
            faults = schemas.faults(subject, candidate(call, call.body()));
        } else {
            boolean isFirst = call.catalog().versions(subject, false).isEmpty();
            if (isFirst && call.version() != Catalog.LATEST) {
                throw new RegistryException(
                        RegistryException.VERSION_NOT_FOUND,
                        "Version " + call.version() + " not found.");
            }
            List<Version> versions =
                    isFirst
                            ? List.of()
                            : List.of(call.catalog().version(subject, call.version(), false));
            faults = schemas.faults(subject, candidate(call, call.body()), versions);
        }
        return call.flag("verbose")
                ? Map.of("is_compatible", faults.isEmpty(), "messages", faults)
                : Map.of("is_compatible", faults.isEmpty());
    }

    private static Object deleteSubject(Call call) {
        String subject = call.subject();
        boolean permanently = call.flag("permanent");
        call.caller().requireFor("DeleteSubject", Operation.DELETE, subject);
        List<Integer> versions =
                call.caller().change(it -> new Subjects(it, subject).delete(permanently));
        call.caller().changed("DeleteSubject", subject, Map.of("permanent", "" + permanently));
        return versions;
    }

    private static Object deleteVersion(Call call) {
        String subject = call.subject();
        boolean permanently = call.flag("permanent");
        call.caller().requireFor("DeleteVersion", Operation.DELETE, subject);
        int version =
                call.caller()
                        .change(
                                it ->
                                        new Subjects(it, subject)
                                                .deleteVersion(call.version(), permanently));
        call.caller()
                .changed(
                        "DeleteVersion",
                        subject,
                        Map.of("version", "" + version, "permanent", "" + permanently));
        return version;
    }
}
