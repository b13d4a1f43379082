// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The state of the members at one moment.
 *
 * @param replicas the number of pods that the StatefulSet asks for; 0 if there is none
 * @param revision the revision of the pods that it would create now, or null while its controller
 *     has not seen its last change
 * @param pods its pods by id
 * @param nextClaimExists true if a further pod would get a volume that exists already
 * @param roster null if no active node has answered
 * @param rosterProblem why there is no roster
 */
record Observation(
        int replicas,
        @Nullable String revision,
        Map<Integer, MemberPod> pods,
        boolean nextClaimExists,
        @Nullable Roster roster,
        String rosterProblem) {
    /**
     * Both sources must agree. The active node may not have noticed yet that a pod was deleted, and
     * Kubernetes notices late that a member has fallen behind.
     */
    boolean isInSync(int id) {
        MemberPod pod = pods.get(id);
        return pod != null
                && pod.state() == MemberPod.State.READY
                && roster != null
                && roster.members().get(id) == Roster.State.IN_SYNC;
    }

    /** Returns true if a pod is ready, so that the Services lead clients to it. */
    boolean isAvailable() {
        return pods.values().stream().anyMatch(it -> it.state() == MemberPod.State.READY);
    }

    /** Returns the pods for which the scheduler finds no machine, the lowest id first. */
    List<MemberPod> unschedulable() {
        return pods.values().stream()
                .filter(it -> it.schedulingProblem() != null)
                .sorted(Comparator.comparingInt(MemberPod::id))
                .toList();
    }

    /** Returns the ids below {@code end} that are not in sync. */
    List<Integer> behind(int end) {
        return IntStream.range(0, end).filter(id -> !isInSync(id)).boxed().toList();
    }
}
