// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.databind.JsonNode;

import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.Version;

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
