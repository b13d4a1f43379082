// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonGetter;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.databind.JsonNode;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.Version;
import io.mortise.operator.resources.ResourcesStatus.FieldProblem;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The custom resource. Its spec stays JSON until {@link ResourcesSpec#parse}, because a resource
 * that cannot be deserialized would end the watch of all others.
 */
@Group("mortise.io")
@Version("v1alpha1")
@Plural("mortiseresources")
public final class MortiseResources extends CustomResource<JsonNode, ResourcesStatus>
        implements Namespaced {
    private final Map<String, JsonNode> unknownFields = new TreeMap<>();
    private @Nullable Scope scope;

    /** The field {@code status}. {@link ResourcesStatus} is published, and keeps its components. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record StoredStatus(
            long observedGeneration,
            List<Condition> conditions,
            List<FieldProblem> problems,
            List<String> warnings,
            @Nullable Scope scope) {}

    /** Returns the recorded scope, or null until the operator has seen a well-formed spec. */
    @Nullable Scope scope() {
        return scope;
    }

    void updateStatus(ResourcesStatus report, @Nullable Scope newScope) {
        setStatus(report);
        scope = newScope;
    }

    @JsonGetter("status")
    @Nullable StoredStatus getStoredStatus() {
        ResourcesStatus report = getStatus();
        return report == null
                ? null
                : new StoredStatus(
                        report.observedGeneration(),
                        report.conditions(),
                        report.problems(),
                        report.warnings(),
                        scope);
    }

    @JsonSetter("status")
    void setStoredStatus(@Nullable StoredStatus stored) {
        if (stored != null) {
            updateStatus(
                    new ResourcesStatus(
                            stored.observedGeneration(),
                            stored.conditions(),
                            stored.problems(),
                            stored.warnings()),
                    stored.scope());
        }
    }

    /**
     * Returns the unknown fields beside {@code spec}, such as a section that lacks its indentation.
     */
    @JsonAnyGetter
    public Map<String, JsonNode> unknownFields() {
        return unknownFields;
    }

    @JsonAnySetter
    public void addUnknownField(String name, JsonNode value) {
        unknownFields.put(name, value);
    }
}
