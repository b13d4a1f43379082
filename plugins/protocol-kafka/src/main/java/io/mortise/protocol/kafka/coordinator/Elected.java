// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

/** A coordinator that {@link Elections} tells which partitions of its topic this node leads. */
interface Elected {
    /** This node leads the partition from now on: load it and serve what it holds. */
    void onElection(int partition, int leaderEpoch);

    /** This node leads the partition no more, or leads it anew: what was loaded is forgotten. */
    void onResignation(int partition);
}
