// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.registry.store;

import static io.mortise.registry.store.RegistryException.INVALID_SCHEMA;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.registry.type.SchemaType;

import java.util.List;
import java.util.stream.Stream;

/**
 * A schema as the API has it, before its text is parsed.
 *
 * @param metadata tags and properties, or an empty node
 */
public record Declaration(
        SchemaType type, String text, List<Reference> references, JsonNode metadata) {
    /** Reads the members of a request or response, and refuses invalid ones. */
    public static Declaration of(JsonNode json) {
        String type = json.path("schemaType").asText(SchemaType.AVRO.name());
        if (!json.path("schema").isTextual()) {
            throw new RegistryException(INVALID_SCHEMA, "The member 'schema' must be a string");
        } else if (json.get("schema").asText().isEmpty()) {
            throw new RegistryException(INVALID_SCHEMA, "Empty schema");
        } else if (json.hasNonNull("references") && !json.get("references").isArray()) {
            throw new RegistryException(INVALID_SCHEMA, "The member 'references' must be an array");
        } else if (Stream.of(SchemaType.values()).noneMatch(it -> it.name().equals(type))) {
            throw new RegistryException(
                    INVALID_SCHEMA, "The schemaType must be AVRO, JSON or PROTOBUF");
        } else if (json.path("ruleSet").valueStream().anyMatch(it -> !it.isEmpty())) {
            throw new RegistryException(INVALID_SCHEMA, "A ruleSet is not supported");
        }
        return new Declaration(
                SchemaType.valueOf(type),
                json.get("schema").asText(),
                json.path("references").valueStream().map(Declaration::reference).toList(),
                json.path("metadata"));
    }

    private static Reference reference(JsonNode json) {
        if (!json.path("name").isTextual()
                || !json.path("subject").isTextual()
                || json.path("version").asInt() == 0) {
            throw new RegistryException(
                    INVALID_SCHEMA, "A reference needs a name, a subject and a version");
        }
        return new Reference(
                json.get("name").asText(),
                SubjectName.of(json.get("subject").asText()),
                json.get("version").asInt());
    }
}
