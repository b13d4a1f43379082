// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import io.mortise.operator.cluster.MemberPod.State;
import io.mortise.operator.cluster.Step.Done;
import io.mortise.operator.cluster.Step.Remove;
import io.mortise.operator.cluster.Step.Replace;
import io.mortise.operator.cluster.Step.Restart;
import io.mortise.operator.cluster.Step.Scale;
import io.mortise.operator.cluster.Step.Wait;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;

/**
 * Chooses the next step from the observed members to the wanted ones. Pure.
 *
 * <p>Each step is one request, and its effect is part of the next observation: an evicted pod is
 * not in sync, a removed member is leaving, and an added pod counts as a member that is behind.
 * Since a step needs the other members in sync, the next one cannot begin before the last is
 * complete, and the operator has nothing to remember. It shrinks first and grows last, so that no
 * pod is restarted needlessly and a new member joins nodes of its own release.
 *
 * @param wanted the number of members, or 0 to stop
 * @param revision the wanted {@link PodTemplate#revision}
 */
record Planner(int wanted, String revision, boolean maintenance, Observation seen) {
    static final String UPDATING = "Updating";
    static final String NO_ACTIVE_NODE = "NoActiveNode";

    private static final int MIN_MEMBERS = 3;
    private static final String SCALING = "Scaling";

    Step next() {
        Step step = choose();
        List<MemberPod> unschedulable = seen.unschedulable();
        if (step instanceof Wait(String phase, String cause) && !unschedulable.isEmpty()) {
            MemberPod pod = unschedulable.getFirst();
            return new Wait(
                    phase,
                    "%s. The pod of node %d cannot be scheduled: %s"
                            .formatted(cause, pod.id(), pod.schedulingProblem()));
        }
        return step;
    }

    /** Like {@link #next}, for a single pod that is a standby or has been promoted. */
    Step nextForStandby() {
        if (maintenance || seen.replicas() < wanted || !revision.equals(seen.revision())) {
            return next();
        }
        MemberPod pod = seen.pods().get(0);
        if (seen.roster() != null) {
            return new Wait(
                    "Promoted",
                    "The standby serves alone. Remove cluster.standbyOf, and set replicaCount to"
                            + " 3");
        }
        if (pod != null && !pod.revision().equals(revision) && pod.state() != State.TERMINATING) {
            return new Replace(pod.id());
        }
        return seen.isAvailable()
                ? Done.STANDBY
                : new Wait("NotInSync", "Waiting for the standby to be in sync");
    }

    private Step choose() {
        // Without a serving cluster there is no majority to protect, and a new one needs all nodes.
        if (seen.replicas() != wanted
                && (wanted == 0 || maintenance || seen.replicas() < MIN_MEMBERS)) {
            return new Scale(wanted);
        }
        if (wanted == 0) {
            return seen.pods().isEmpty()
                    ? Done.STOPPED
                    : new Wait(SCALING, "Waiting for the pods to stop");
        }
        if (!revision.equals(seen.revision())) {
            return new Wait(UPDATING, "Waiting for the controller of the StatefulSet");
        }
        if (maintenance) {
            return enterMaintenance();
        }
        Roster roster = seen.roster();
        Step step = roster == null ? replaceRepellingPod() : shrink(roster);
        if (step == null) {
            step = replaceStuckPod();
        }
        if (step != null) {
            return step;
        }
        return roster == null
                ? new Wait(NO_ACTIVE_NODE, seen.rosterProblem())
                : updateAndGrow(roster);
    }

    /**
     * Returns true if all members have the wanted revision and number, so broker nodes may follow.
     */
    boolean membersAreCurrent() {
        return seen.replicas() == wanted && outdated().isEmpty() && seen.behind(wanted).isEmpty();
    }

    private Step enterMaintenance() {
        for (MemberPod pod : outdated()) {
            if (pod.state() != State.TERMINATING) {
                return new Replace(pod.id());
            }
        }
        long idle =
                seen.pods().values().stream().filter(it -> it.state() == State.MAINTENANCE).count();
        return idle == wanted
                ? Done.MAINTENANCE
                : new Wait(UPDATING, "Waiting for the pods to be replaced");
    }

    /** The last member leaves the roster before it loses its pod, or it would remain a voter. */
    private @Nullable Step shrink(Roster roster) {
        int last = Math.max(seen.replicas() - 1, roster.members().lastKey());
        if (roster.leaving() >= 0) {
            return new Wait(SCALING, "Waiting for node " + roster.leaving() + " to leave");
        }
        int staying = Math.min(wanted, roster.members().lastKey() + 1);
        if (seen.replicas() < staying) {
            return new Scale(staying); // The StatefulSet was scaled down externally.
        }
        if (last < wanted) {
            return null;
        }
        if (!roster.members().containsKey(last)) {
            return new Scale(last);
        }
        return seen.behind(wanted).isEmpty() ? new Remove(last) : null;
    }

    /**
     * An outdated pod without a broker may need the new revision to start at all, and its loss
     * costs no vote. A new revision that does not start either spreads no further.
     */
    private @Nullable Step replaceStuckPod() {
        boolean othersSettled =
                seen.pods().size() == seen.replicas()
                        && seen.pods().values().stream()
                                .allMatch(
                                        it ->
                                                it.revision().equals(revision)
                                                        ? it.runsBroker()
                                                        : it.state() != State.TERMINATING);
        if (!othersSettled) {
            return null;
        }
        Roster roster = seen.roster();
        return outdated().stream()
                .filter(
                        it ->
                                !it.runsBroker()
                                        && (roster == null
                                                || roster.members().get(it.id())
                                                        != Roster.State.IN_SYNC))
                .findFirst()
                .map(it -> new Replace(it.id()))
                .orElse(null);
    }

    /**
     * An outdated pod's anti-affinity keeps new pods off its machine, even if the spec no longer
     * has that rule. Such pods are all replaced if none serves. A revision that cannot be scheduled
     * for another reason spreads no further, because the outdated members may only be in an
     * election.
     */
    private @Nullable Step replaceRepellingPod() {
        MemberPod pending =
                seen.unschedulable().stream()
                        .filter(it -> it.revision().equals(revision))
                        .findFirst()
                        .orElse(null);
        if (pending == null || seen.isAvailable()) {
            return null;
        }
        return outdated().stream()
                .filter(it -> it.state() != State.TERMINATING)
                .filter(it -> !pending.antiAffinity().containsAll(it.antiAffinity()))
                .findFirst()
                .map(it -> new Replace(it.id()))
                .orElse(null);
    }

    private Step updateAndGrow(Roster roster) {
        List<Integer> behind =
                seen.behind(Math.max(seen.replicas(), roster.members().lastKey() + 1));
        List<MemberPod> outdated = outdated();
        for (MemberPod pod : outdated) {
            boolean othersInSync = behind.stream().allMatch(id -> id == pod.id());
            boolean itsTurn = pod.id() != roster.active() || outdated.size() == 1;
            if (othersInSync && itsTurn && pod.state() != State.TERMINATING) {
                return pod.id() == roster.active() && !roster.loading().isEmpty()
                        ? new Wait(
                                UPDATING,
                                "Waiting for the nodes "
                                        + roster.loading()
                                        + " to load their state")
                        : new Restart(pod.id());
            }
        }
        if (!behind.isEmpty() || !outdated.isEmpty()) {
            String phase =
                    !outdated.isEmpty()
                            ? UPDATING
                            : seen.replicas() != wanted ? SCALING : "NotInSync";
            return new Wait(phase, "Waiting for the nodes " + behind + " to be in sync");
        }
        if (seen.replicas() == wanted) {
            return Done.SERVING;
        }
        return seen.nextClaimExists()
                ? new Wait(
                        "VolumeNotEmpty",
                        "A removed member's data is refused. To add node %d, delete its old PersistentVolumeClaim"
                                .formatted(seen.replicas()))
                : new Scale(seen.replicas() + 1);
    }

    /** Returns the pods of other revisions, the highest id first. */
    private List<MemberPod> outdated() {
        return seen.pods().values().stream()
                .filter(it -> !it.revision().equals(revision))
                .sorted(Comparator.comparingInt(MemberPod::id).reversed())
                .toList();
    }
}
