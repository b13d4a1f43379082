// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.store;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.registry.type.Json;

import org.jspecify.annotations.Nullable;

/** The settings of a subject or of a whole registry. A null value is inherited. */
public record Config(@Nullable Compatibility compatibilityLevel, @Nullable Boolean normalize) {
    public static final Config DEFAULT = new Config(Compatibility.BACKWARD, null);

    static Config parse(String text) {
        return of(Json.read(text));
    }

    /**
     * Reads the form of {@link #json}.
     *
     * @throws IllegalArgumentException if the level is unknown
     */
    public static Config of(JsonNode json) {
        return new Config(
                json.hasNonNull("compatibilityLevel")
                        ? Compatibility.valueOf(json.get("compatibilityLevel").asText())
                        : null,
                json.hasNonNull("normalize") ? json.get("normalize").asBoolean() : null);
    }

    /** Returns the form of the API, which is also stored. */
    public JsonNode json() {
        var json = Json.object();
        if (compatibilityLevel != null) {
            json.put("compatibilityLevel", compatibilityLevel.name());
        }
        return normalize == null ? json : json.put("normalize", normalize);
    }

    /** Returns these settings, with the absent ones taken from others. */
    public Config over(@Nullable Config other) {
        return other == null
                ? this
                : new Config(
                        compatibilityLevel == null ? other.compatibilityLevel : compatibilityLevel,
                        normalize == null ? other.normalize : normalize);
    }
}
