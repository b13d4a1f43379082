// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;

import io.fabric8.kubernetes.api.model.Condition;

import java.util.List;

/** The report in the status of a {@link MortiseResources}. The status also has a {@link Scope}. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ResourcesStatus(
        long observedGeneration,
        List<Condition> conditions,
        List<FieldProblem> problems,
        List<String> warnings) {
    /**
     * One reason why the spec cannot be applied. It never contains a secret.
     *
     * @param field the path of the field, such as {@code spec.topics[0].partitions}
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record FieldProblem(String field, String message) {
        @Override
        public String toString() {
            return field + ": " + message;
        }
    }
}
