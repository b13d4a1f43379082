// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;

import io.fabric8.kubernetes.api.model.Condition;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The status of a {@link MortiseCluster}. It is a report: no step depends on it. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ClusterStatus(
        long observedGeneration,
        List<Condition> conditions,
        Members members,
        Brokers brokers,
        Connectors connectors) {
    /** The members, with the id of the active one if it is known. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Members(int replicas, int inSync, @Nullable Integer active) {}

    /** The broker nodes, as the scale subresource needs them. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Brokers(int replicas, int readyReplicas, String selector) {}

    /** The connector nodes. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Connectors(int replicas, int readyReplicas) {}
}
