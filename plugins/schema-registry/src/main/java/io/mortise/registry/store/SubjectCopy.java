// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.registry.store;

import static io.mortise.registry.store.RegistryException.INVALID_SCHEMA;
import static io.mortise.registry.store.RegistryException.TOO_LARGE;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A subject as another registry has it.
 *
 * @param name a valid name, or {@link Catalog#GLOBAL} without versions
 * @param config the settings to change; the absent ones stay
 */
public record SubjectCopy(String name, Config config, List<Entry> versions) {
    /**
     * A version with its schema.
     *
     * @param guid null to derive one
     */
    public record Entry(Version version, @Nullable String guid, Declaration schema) {
        /** Reads the API's form of a version, and refuses an invalid or too large one. */
        public static Entry of(JsonNode json, boolean deleted, int maxBytes) {
            if (json.toString().getBytes(UTF_8).length > maxBytes) {
                throw new RegistryException(
                        TOO_LARGE, "A schema exceeds maxSchemaBytes, which is " + maxBytes);
            }
            String guid = json.path("guid").textValue();
            if (guid != null && !guid.matches("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")) {
                throw new RegistryException(INVALID_SCHEMA, "A GUID must be a UUID in lower case");
            }
            return new Entry(
                    new Version(positive(json, "version"), positive(json, "id"), deleted),
                    guid,
                    Declaration.of(json));
        }

        private static int positive(JsonNode json, String member) {
            if (!json.path(member).isInt() || json.get(member).intValue() < 1) {
                throw new RegistryException(
                        INVALID_SCHEMA,
                        "Each '%s' must be from 1 to %d".formatted(member, Integer.MAX_VALUE));
            }
            return json.get(member).intValue();
        }
    }
}
