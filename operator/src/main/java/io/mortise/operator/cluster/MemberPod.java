// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;

/**
 * What Kubernetes knows of a member's pod.
 *
 * @param id the pod's ordinal, which is the node's id at the site 0
 * @param revision see {@link PodTemplate#revision}
 * @param antiAffinity the required rules, which also keep other pods off this pod's machine
 * @param schedulingProblem the scheduler's message if no machine fits the pod, otherwise null
 */
record MemberPod(
        int id,
        String revision,
        State state,
        List<PodAffinityTerm> antiAffinity,
        @Nullable String schedulingProblem) {
    enum State {
        /** No broker has passed the startup probe: the pod is pending, starting or crashing. */
        NOT_STARTED,
        /** It runs no broker on purpose. */
        MAINTENANCE,
        STARTED,
        /** Its own {@code /health/in-sync} has passed within the last 18 s. */
        READY,
        TERMINATING
    }

    static MemberPod of(int id, Pod pod) {
        return new MemberPod(
                id,
                pod.getMetadata().getAnnotations().getOrDefault(PodTemplate.REVISION, ""),
                state(pod),
                antiAffinity(pod),
                schedulingProblem(pod));
    }

    private static List<PodAffinityTerm> antiAffinity(Pod pod) {
        Affinity affinity = pod.getSpec().getAffinity();
        return affinity == null || affinity.getPodAntiAffinity() == null
                ? List.of()
                : affinity.getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution();
    }

    private static @Nullable String schedulingProblem(Pod pod) {
        return pod.getStatus().getConditions().stream()
                .filter(it -> it.getType().equals("PodScheduled") && it.getStatus().equals("False"))
                .map(it -> Objects.requireNonNullElse(it.getMessage(), "no reason given"))
                .findFirst()
                .orElse(null);
    }

    private static State state(Pod pod) {
        if (pod.getMetadata().getDeletionTimestamp() != null) {
            return State.TERMINATING;
        }
        boolean ready =
                pod.getStatus().getConditions().stream()
                        .anyMatch(
                                it ->
                                        it.getType().equals("Ready")
                                                && it.getStatus().equals("True"));
        if (ready) {
            return PodTemplate.broker(pod.getSpec()).getStartupProbe() == null
                    ? State.MAINTENANCE
                    : State.READY;
        }
        boolean started =
                pod.getStatus().getContainerStatuses().stream()
                        .anyMatch(
                                it ->
                                        it.getName().equals(PodTemplate.CONTAINER)
                                                && Boolean.TRUE.equals(it.getStarted()));
        return started ? State.STARTED : State.NOT_STARTED;
    }

    boolean runsBroker() {
        return state == State.STARTED || state == State.READY;
    }
}
