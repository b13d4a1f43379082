// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import io.fabric8.kubernetes.api.model.Pod;

/**
 * What Kubernetes knows of a member's pod.
 *
 * @param id the pod's ordinal, which is the node's id
 * @param revision see {@link PodTemplate#revision}
 */
record MemberPod(int id, String revision, State state) {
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
                state(pod));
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
