// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.mortise.operator.status.InvalidField;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * The spec of a {@link MortiseCluster}. cluster-crd.yaml describes the fields and has their
 * defaults.
 */
record ClusterSpec(
        int replicaCount,
        Image image,
        Cluster cluster,
        Brokers brokers,
        Connectors connectors,
        Journal journal,
        String clusterDomain,
        Auth auth,
        SortedMap<String, Listener> listeners,
        List<String> bind,
        Service service,
        ExternalService externalService,
        ObjectNode config,
        String logFormat,
        String javaOptions,
        Persistence persistence,
        ResourceRequirements resources,
        int startupSeconds,
        long terminationGracePeriodSeconds,
        PodSecurityContext podSecurityContext,
        SecurityContext securityContext,
        @Nullable String serviceAccountName,
        @Nullable String priorityClassName,
        List<EnvVar> extraEnv,
        List<Volume> extraVolumes,
        List<VolumeMount> extraVolumeMounts,
        Map<String, String> podAnnotations,
        Map<String, String> podLabels,
        Map<String, String> nodeSelector,
        List<Toleration> tolerations,
        @Nullable Affinity affinity) {
    private static final ObjectMapper JSON = new ObjectMapper();

    record Image(String repository, String tag, String pullPolicy, List<String> pullSecrets) {}

    record Cluster(
            @Nullable String existingSecret,
            int port,
            String antiAffinity,
            String topologyKey,
            int site,
            List<String> standbyOf,
            boolean maintenance) {
        /** The node id of a member's pod is its ordinal plus this many for each site. */
        static final int IDS_PER_SITE = 10;
    }

    record Brokers(int replicaCount, @Nullable ResourceRequirements resources) {}

    record Connectors(
            int replicaCount,
            @Nullable ResourceRequirements resources,
            String javaOptions,
            @Nullable String existingSecret) {}

    record Journal(
            List<Integer> groups,
            int replicaCount,
            @Nullable ResourceRequirements resources,
            Persistence persistence) {}

    record Auth(String user, @Nullable String existingSecret, @Nullable String usersSecret) {}

    record Listener(
            int port,
            @Nullable String protocol,
            @Nullable String tlsSecret,
            boolean clientCertificates,
            boolean external,
            @Nullable Integer nodePort,
            @Nullable String advertised,
            @Nullable ObjectNode settings) {
        /** Returns the protocol of this listener if it has the given name. */
        String protocolOr(String name) {
            return protocol == null ? name : protocol;
        }
    }

    record Service(Map<String, String> annotations) {}

    record ExternalService(
            String type,
            Map<String, String> annotations,
            String externalTrafficPolicy,
            List<String> loadBalancerSourceRanges) {}

    record Persistence(String size, String storageClass) {}

    /**
     * Reads a spec to which the API server has added the defaults.
     *
     * @throws InvalidField if a field has the wrong type, or is unknown to this release
     */
    static ClusterSpec parse(JsonNode json) {
        try {
            return JSON.treeToValue(json, ClusterSpec.class);
        } catch (JsonProcessingException invalid) {
            var field = new StringBuilder("spec");
            if (invalid instanceof JsonMappingException located) {
                for (JsonMappingException.Reference step : located.getPath()) {
                    field.append(
                            step.getIndex() < 0
                                    ? "." + step.getFieldName()
                                    : "[" + step.getIndex() + "]");
                }
            }
            throw new InvalidField(
                    field.toString(), "has the wrong type, or this operator does not know it");
        }
    }

    boolean runsStandby() {
        return replicaCount > 0 && !cluster.standbyOf().isEmpty();
    }

    /**
     * Returns the number of broker or connector nodes to run, which is 0 while no member serves.
     */
    int running(Role role) {
        if (replicaCount == 0 || cluster.maintenance()) {
            return 0;
        }
        return role == Role.CONNECTORS ? connectors.replicaCount() : brokers.replicaCount();
    }
}
