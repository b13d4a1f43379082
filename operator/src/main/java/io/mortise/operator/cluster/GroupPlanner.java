// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import io.mortise.operator.cluster.Step.Scale;
import io.mortise.operator.cluster.Step.Wait;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Set;

/**
 * Chooses the next step for one journal group. Pure. A group is updated as the members are, by the
 * {@link Planner}.
 *
 * <p>A group that the spec no longer has is drained, then stopped, and then deleted. The members
 * list neither a drained group nor one that has yet to register. The latter may register and take
 * writes until its last pod has ended, so the objects are deleted only if the members still do not
 * list it then. Otherwise it is started again and drained.
 *
 * @param wanted the numbers of the groups in the spec
 * @param nodes plans the group's pods; it wants none while the cluster is stopped
 * @param listed the groups of the active node by number, or null if no node has answered as such
 */
record GroupPlanner(
        int number, Set<Integer> wanted, Planner nodes, @Nullable Map<Integer, GroupState> listed) {
    static final String DRAINING = "Draining";
    static final String UNAVAILABLE = "GroupUnavailable";

    Step next() {
        boolean serving = nodes.wanted() > 0 && !nodes.maintenance();
        GroupState state = listed == null ? null : listed.get(number);
        if (!serving) {
            return keepRunning();
        }
        if (wanted.contains(number)) {
            return state != null && state.draining() ? drainingByOthers() : keepRunning();
        }
        if (listed == null) {
            return new Wait(DRAINING, "Waiting for the active node");
        }
        return state == null ? stopAndDelete() : drain(state, listed);
    }

    private Step keepRunning() {
        if (nodes.seen().replicas() != nodes.wanted()) {
            return new Scale(nodes.wanted());
        }
        return switch (nodes.next()) {
            case Step.Remove _, Scale _ ->
                    new Wait(
                            "Scaling",
                            "It has more nodes than journal.replicaCount. Run 'mortise cluster"
                                    + " remove ID' in one of its pods for each further node");
            case Wait wait when wait.phase().equals(Planner.NO_ACTIVE_NODE) ->
                    new Wait(UNAVAILABLE, wait.cause());
            case Step other -> other;
        };
    }

    private Step drainingByOthers() {
        Step step = keepRunning();
        return isNeededForDrain(step)
                ? step
                : new Wait(
                        DRAINING,
                        "Its drain cannot be cancelled. Take its number out of journal.groups");
    }

    private Step drain(GroupState state, Map<Integer, GroupState> groups) {
        Step step = keepRunning();
        if (isNeededForDrain(step)) {
            return step;
        }
        if (state.draining()) {
            return new Wait(
                    DRAINING, state.explain("Waiting for its records to reach the object store"));
        }
        return wanted.stream()
                .filter(it -> !groups.containsKey(it))
                .sorted()
                .<Step>map(it -> new Wait(DRAINING, "Waiting for group " + it + " to register"))
                .findFirst()
                .orElseGet(() -> new Step.Drain(number));
    }

    /** A drain reads from the group, so its pods must run, but they need not be up to date. */
    private static boolean isNeededForDrain(Step step) {
        return step instanceof Scale || step instanceof Step.Replace;
    }

    private Step stopAndDelete() {
        if (nodes.seen().replicas() > 0) {
            return new Scale(0);
        }
        return nodes.seen().pods().isEmpty() && nodes.seen().revision() != null
                ? new Step.Delete()
                : new Wait("Scaling", "Waiting for the pods to stop");
    }
}
