// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

/**
 * A coordinator that {@link Elections} notifies of leadership changes in the partitions of its
 * topic.
 */
interface LeadershipListener {
    /**
     * Called when this node becomes the partition's leader. The coordinator must load and serve the
     * partition.
     */
    void onElection(int partition, int leaderEpoch);

    /**
     * Called when this node loses the partition, or before it leads it with a new epoch. The
     * coordinator must discard the loaded state.
     */
    void onResignation(int partition);
}
