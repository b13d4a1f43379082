// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.status;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.fabric8.kubernetes.api.model.ObjectMeta;

import java.util.ArrayList;
import java.util.List;

/**
 * Finds the fields that a template has left without a value. A client-side {@code kubectl apply}
 * drops them at any depth, so that their defaults apply, but keeps the file in an annotation.
 */
public final class UnsetFields {
    /** The message for such a field. */
    public static final String MESSAGE =
            "has no value in the applied file, so its default would apply: give it one, or remove"
                    + " the field";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

    private UnsetFields() {}

    /**
     * Returns paths such as {@code spec.rules[0].effect}, except for fields that were set since.
     */
    public static List<String> of(ObjectMeta metadata, JsonNode spec) {
        JsonNode file;
        try {
            file = JSON.readTree(metadata.getAnnotations().getOrDefault(LAST_APPLIED, "{}"));
        } catch (JsonProcessingException notFromKubectl) {
            return List.of();
        }
        List<String> paths = new ArrayList<>();
        collect("spec", file.path("spec"), spec, paths);
        return paths;
    }

    private static void collect(
            String path, JsonNode written, JsonNode stored, List<String> paths) {
        if (written.isNull()) {
            // The API server fills in an empty list where that is the default.
            if (stored.isMissingNode() || (stored.isArray() && stored.isEmpty())) {
                paths.add(path);
            }
        } else if (written.isArray() && stored.isArray()) {
            for (int i = 0; i < Math.min(written.size(), stored.size()); i++) {
                collect(path + "[" + i + "]", written.get(i), stored.get(i), paths);
            }
        } else if (stored.isObject()) {
            written.forEachEntry(
                    (key, value) -> collect(path + "." + key, value, stored.path(key), paths));
        }
    }
}
