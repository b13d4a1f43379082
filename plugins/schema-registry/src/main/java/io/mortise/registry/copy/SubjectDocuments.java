// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.registry.copy;

import static io.mortise.registry.store.RegistryException.INVALID_CONFIG;
import static io.mortise.registry.store.RegistryException.INVALID_SCHEMA;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.registry.store.Catalog;
import io.mortise.registry.store.Compatibility;
import io.mortise.registry.store.Config;
import io.mortise.registry.store.RegistryException;
import io.mortise.registry.store.SubjectCopy;
import io.mortise.registry.store.SubjectName;
import io.mortise.registry.store.Version;
import io.mortise.registry.type.Json;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Converts between subjects and their form in a manifest, whose choices are in lower case. */
final class SubjectDocuments {
    private static final Set<String> OF_VERSION =
            Set.of(
                    "version",
                    "id",
                    "guid",
                    "schemaType",
                    "references",
                    "metadata",
                    "schema",
                    "deleted");

    private SubjectDocuments() {}

    /** Returns a subject, or the config of {@link Catalog#GLOBAL}. */
    static ObjectNode write(Catalog catalog, String subject) {
        ObjectNode json =
                Json.object()
                        .put(
                                "name",
                                subject.equals(Catalog.GLOBAL) ? SubjectName.OF_REGISTRY : subject);
        Config config = catalog.ownConfig(subject);
        if (config != null && config.compatibilityLevel() != null) {
            json.put("compatibility", config.compatibilityLevel().name().toLowerCase(Locale.ROOT));
        }
        if (config != null && config.normalize() != null) {
            json.put("normalize", config.normalize());
        }
        for (Version version : catalog.versions(subject, true)) {
            ObjectNode entry = json.withArrayProperty("versions").addObject();
            entry.put("version", version.number()).put("id", version.id());
            if (version.deleted()) {
                entry.put("deleted", true);
            }
            entry.setAll(catalog.schema(version.id()).json());
            if (entry.has("schemaType")) {
                entry.put("schemaType", entry.get("schemaType").asText().toLowerCase(Locale.ROOT));
            }
        }
        return json;
    }

    /** Reads a subject, and refuses an invalid one. */
    static SubjectCopy read(JsonNode json, int maxSchemaBytes) {
        String given = json.path("name").asText();
        boolean global = given.equals(SubjectName.OF_REGISTRY);
        JsonNode versions = json.path("versions");
        if (!versions.isMissingNode() && (global || !versions.isArray())) {
            throw new RegistryException(
                    INVALID_SCHEMA,
                    global ? given + " has no versions" : "'versions' must be a list");
        }
        List<SubjectCopy.Entry> entries =
                versions.valueStream().map(it -> entry(it, maxSchemaBytes)).toList();
        return new SubjectCopy(
                global ? Catalog.GLOBAL : SubjectName.of(given), config(json), entries);
    }

    private static Config config(JsonNode json) {
        String level = json.path("compatibility").asText().toUpperCase(Locale.ROOT);
        try {
            return new Config(
                    json.has("compatibility") ? Compatibility.valueOf(level) : null,
                    json.has("normalize") ? flag(json, "normalize") : null);
        } catch (IllegalArgumentException _) {
            throw new RegistryException(INVALID_CONFIG, "The compatibility level is unknown");
        }
    }

    private static SubjectCopy.Entry entry(JsonNode json, int maxSchemaBytes) {
        if (!(json instanceof ObjectNode entry)
                || !entry.propertyStream().allMatch(it -> OF_VERSION.contains(it.getKey()))) {
            throw new RegistryException(INVALID_SCHEMA, "A version has an unknown field");
        }
        if (entry.has("schemaType")) {
            entry.put("schemaType", entry.get("schemaType").asText().toUpperCase(Locale.ROOT));
        }
        return SubjectCopy.Entry.of(entry, flag(entry, "deleted"), maxSchemaBytes);
    }

    private static boolean flag(JsonNode json, String name) {
        if (json.has(name) && !json.get(name).isBoolean()) {
            throw new RegistryException(INVALID_SCHEMA, "'" + name + "' must be true or false");
        }
        return json.path(name).booleanValue();
    }
}
