// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.DeleteOptions;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The pods of the members or of a journal group during one pass. It reads from the API server
 * rather than from a cache, which might not show the previous step yet.
 */
final class StatefulPods {
    private final KubernetesClient client;
    private final Names names;
    private final @Nullable StatefulSet set;
    private final SortedMap<Integer, Pod> pods = new TreeMap<>();

    /** Lists the pods of a StatefulSet, which is null if it does not exist yet. */
    StatefulPods(KubernetesClient client, Names names, Role role, @Nullable StatefulSet set) {
        this.client = client;
        this.names = names;
        this.set = set;
        if (set == null) {
            return;
        }
        int prefixLength = names.workload(role).length() + 1;
        for (Pod pod :
                client.pods()
                        .inNamespace(names.namespace())
                        .withLabels(names.selector(role))
                        .list()
                        .getItems()) {
            if (pod.hasOwnerReferenceFor(set.getMetadata().getUid())) {
                pods.put(
                        Integer.parseInt(pod.getMetadata().getName().substring(prefixLength)), pod);
            }
        }
    }

    /** Returns the number of pods that the StatefulSet asks for. */
    int replicas() {
        return set == null ? 0 : set.getSpec().getReplicas();
    }

    boolean has(int id) {
        return pods.containsKey(id);
    }

    Pod pod(int id) {
        return requireNonNull(pods.get(id));
    }

    /** Returns the ids of the ready pods in ascending order. */
    List<Integer> ready() {
        return pods.keySet().stream()
                .filter(id -> MemberPod.of(id, pod(id)).state() == MemberPod.State.READY)
                .toList();
    }

    /** Combines the pods with what is known otherwise; see {@link Observation}. */
    Observation observe(boolean nextClaimExists, @Nullable Roster roster, String rosterProblem) {
        Map<Integer, MemberPod> states = new HashMap<>();
        pods.forEach((id, pod) -> states.put(id, MemberPod.of(id, pod)));
        return new Observation(
                replicas(), revision(), states, nextClaimExists, roster, rosterProblem);
    }

    private @Nullable String revision() {
        return set != null
                        && set.getMetadata()
                                .getGeneration()
                                .equals(set.getStatus().getObservedGeneration())
                ? set.getSpec()
                        .getTemplate()
                        .getMetadata()
                        .getAnnotations()
                        .get(PodTemplate.REVISION)
                : null;
    }

    /** Takes a step if it concerns a pod. Returns it, or why it has to wait. */
    Step take(Step step) {
        return switch (step) {
            case Step.Restart(int id) ->
                    evict(pod(id))
                            ? step
                            : new Step.Wait(
                                    step.reason(),
                                    "Waiting for the disruption budget to allow a restart");
            case Step.Replace(int id) -> {
                // The version is a precondition, because the pod may have started meanwhile.
                client.resource(pod(id))
                        .lockResourceVersion(pod(id).getMetadata().getResourceVersion())
                        .delete();
                yield step;
            }
            default -> step;
        };
    }

    /**
     * The budget makes the API server refuse this while a drain or anyone else stops another pod.
     */
    private boolean evict(Pod pod) {
        DeleteOptions samePod =
                new DeleteOptionsBuilder()
                        .withNewPreconditions()
                        .withUid(pod.getMetadata().getUid())
                        .endPreconditions()
                        .build();
        ObjectMeta name =
                new ObjectMetaBuilder()
                        .withName(pod.getMetadata().getName())
                        .withNamespace(names.namespace())
                        .build();
        return client.pods()
                .resource(pod)
                .evict(new EvictionBuilder().withMetadata(name).withDeleteOptions(samePod).build());
    }
}
