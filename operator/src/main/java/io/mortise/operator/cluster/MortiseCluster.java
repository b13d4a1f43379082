// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/**
 * The custom resource. Its spec stays JSON until {@link ClusterSpec#parse}, because a resource that
 * cannot be deserialized would end the watch of all others.
 */
@Group("mortise.io")
@Version("v1alpha1")
public final class MortiseCluster extends CustomResource<JsonNode, ClusterStatus>
        implements Namespaced {}
