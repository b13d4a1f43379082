// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

/** The operator's next action on a cluster's members, or on a journal group. */
sealed interface Step {
    /** Returns the reason of the condition {@code Ready}. */
    default String reason() {
        return switch (this) {
            case Scale _, Remove _, Delete _ -> "Scaling";
            case Drain _ -> GroupPlanner.DRAINING;
            case Restart _, Replace _ -> "Updating";
            case Wait wait -> wait.phase();
            case Done done -> done.state();
        };
    }

    /** Returns the message of the condition {@code Ready}. */
    default String message() {
        return switch (this) {
            case Scale scale -> "Changing the number of pods to " + scale.replicas();
            case Remove remove -> "Removing node " + remove.id();
            case Drain _ -> "Beginning its drain";
            case Delete _ -> "Deleting its objects; its volumes remain";
            case Restart restart -> "Restarting node " + restart.id();
            case Replace replace -> "Replacing the pod of node " + replace.id();
            case Wait wait -> wait.cause();
            case Done done -> done.description();
        };
    }

    /** Sets the StatefulSet's number of pods. */
    record Scale(int replicas) implements Step {}

    /** Asks the cluster to remove a member. */
    record Remove(int id) implements Step {}

    /** Asks the cluster to drain and remove a journal group. */
    record Drain(int group) implements Step {}

    /** Deletes the objects of a journal group that has stopped. */
    record Delete() implements Step {}

    /** Evicts an outdated pod, within the disruption budget. */
    record Restart(int id) implements Step {}

    /** Deletes an outdated pod on which no service depends. */
    record Replace(int id) implements Step {}

    /** Does nothing until the cause has passed. */
    record Wait(String phase, String cause) implements Step {}

    /** The members are as the spec asks. */
    record Done(String state, String description) implements Step {
        static final Done SERVING = new Done("Ready", "All members are up to date and in sync");
        static final Done STANDBY = new Done("Standby", "The standby is up to date and in sync");
        static final Done STOPPED = new Done("Stopped", "replicaCount is 0");
        static final Done MAINTENANCE = new Done("Maintenance", "The pods run no broker");
    }
}
