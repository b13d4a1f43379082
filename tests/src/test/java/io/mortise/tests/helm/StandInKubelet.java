// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import com.fasterxml.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Does the work of all nodes' kubelets, of a volume provisioner and of the cluster's DNS. Each new
 * pod gets a new address, which the others learn late, as from a caching DNS server.
 */
final class StandInKubelet implements AutoCloseable {
    private static final Duration DNS_CACHE = Duration.ofSeconds(10);

    private final ApiServer api;
    private final Path directory;
    private final Map<String, RunningPod> podsByUid = new ConcurrentHashMap<>();
    private final Set<String> provisionedClaims = new HashSet<>();
    private Instant dnsExpiry = Instant.MIN;
    private int startedPods;

    StandInKubelet(ApiServer api, Path directory) {
        this.api = api;
        this.directory = directory;
    }

    void register(String node) throws IOException, InterruptedException {
        api.create(
                "/api/v1/nodes",
"""
{"metadata": {"name": "%s", "labels": {"kubernetes.io/hostname": "%s"}},
 "status": {"capacity": {"cpu": "8", "memory": "16Gi", "pods": "20"},
   "conditions": [{"type": "Ready", "status": "True"}]}}
"""
                        .formatted(node, node));
    }

    /** May be called by any thread. */
    List<RunningPod> pods() {
        return List.copyOf(podsByUid.values());
    }

    /** Takes one step towards the state that the API server describes. */
    void reconcile() throws IOException, InterruptedException {
        for (JsonNode claim : api.get("/api/v1/persistentvolumeclaims").get("items")) {
            provision(claim);
        }
        for (JsonNode pod : api.get("/api/v1/pods").get("items")) {
            if (pod.get("spec").has("nodeName")) {
                reconcilePod(pod);
            }
        }
        if (Instant.now().isAfter(dnsExpiry)) {
            dnsExpiry = Instant.now().plus(DNS_CACHE);
            publishDns();
        }
    }

    private void provision(JsonNode claim) throws IOException, InterruptedException {
        JsonNode metadata = claim.get("metadata");
        if (!provisionedClaims.add(metadata.get("uid").asText())) {
            return;
        }
        String name = "volume-" + provisionedClaims.size();
        Path volume = directory.resolve(name);
        Files.createDirectories(volume.resolve("lost+found")); // as on a new ext4 volume
        api.create(
                "/api/v1/persistentvolumes",
"""
{"metadata": {"name": "%s"},
 "spec": {"hostPath": {"path": "%s"}, "capacity": %s, "accessModes": %s,
   "claimRef": {"namespace": %s, "name": %s, "uid": %s}}}
"""
                        .formatted(
                                name,
                                volume,
                                claim.at("/spec/resources/requests"),
                                claim.at("/spec/accessModes"),
                                metadata.get("namespace"),
                                metadata.get("name"),
                                metadata.get("uid")));
    }

    private void reconcilePod(JsonNode pod) throws IOException, InterruptedException {
        String uid = pod.at("/metadata/uid").asText();
        RunningPod running = podsByUid.get(uid);
        if (pod.get("metadata").has("deletionTimestamp")) {
            if (running == null || running.terminate()) {
                podsByUid.remove(uid);
                api.send(
                        "DELETE",
                        RunningPod.resource(pod),
"""
{"gracePeriodSeconds": 0, "preconditions": {"uid": "%s"}}
"""
                                .formatted(uid));
            }
        } else if (running == null) {
            Path root = directory.resolve(++startedPods + "-" + pod.at("/metadata/name").asText());
            podsByUid.put(uid, new RunningPod(api, pod, root));
        } else {
            running.probe();
        }
    }

    private void publishDns() throws IOException, InterruptedException {
        Map<String, String> records = new HashMap<>();
        for (JsonNode service : api.get("/api/v1/services").get("items")) {
            for (RunningPod pod : pods()) {
                if (pod.isSelectedBy(service)
                        && service.at("/metadata/name")
                                .equals(pod.definition().at("/spec/subdomain"))
                        && (pod.isReady()
                                || service.at("/spec/publishNotReadyAddresses").asBoolean())) {
                    records.put(pod.fullName(), pod.container().address());
                }
            }
        }
        for (RunningPod pod : pods()) {
            pod.setDns(records);
        }
    }

    @Override
    public void close() {
        pods().forEach(RunningPod::close);
    }
}
