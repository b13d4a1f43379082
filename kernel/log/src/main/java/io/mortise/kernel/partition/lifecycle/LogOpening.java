// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.lifecycle;

import io.mortise.kernel.partition.engine.GenerationChain;
import io.mortise.kernel.partition.producer.PartitionState;
import io.mortise.kernel.partition.settings.PartitionSettings;
import io.mortise.spi.Durability;
import io.mortise.spi.Refusal;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/** The steps of {@link LogControl} that differ between a single node and a cluster's member. */
sealed interface LogOpening permits LocalOpening, ReplicaOpening {
    /** Returns the reason why the log must stay closed for now, or null. */
    @Nullable Refusal blocker();

    /** Checks that the engine may open the log. */
    void requireOpenable() throws IOException;

    /** Returns the snapshot from which the log is replayed, or null. */
    @Nullable PartitionState savedState(GenerationChain opened) throws IOException;

    /** Returns the exception with which the opening fails after a failed replay. */
    IOException replayFailed(GenerationChain opened, IOException cause);

    /**
     * Hands the recovered log to the state machine.
     *
     * @param holdsBack true to hold new batches in the ring for an engine change
     * @return true if the log leads, and false if it follows
     */
    boolean start(GenerationChain opened, PartitionState state, int epoch, boolean holdsBack)
            throws IOException;

    /**
     * Returns the log, or a new one that replaces it, so that it continues the object store's part.
     */
    GenerationChain alignWithRoot(GenerationChain opened, PartitionSettings settings, int epoch)
            throws IOException;

    /** Returns true if this call has made a follower the leader. */
    boolean promote();

    /** Returns the epoch with which the engine opens a log. No later append has a lower one. */
    int engineEpoch();

    /** Returns the level with which the engine that receives the appends is configured. */
    Durability engineDurability(GenerationChain open, PartitionSettings settings);

    /** Returns true if the cluster takes over a failed opening, which is otherwise retried. */
    boolean delegateOpenFailure(Exception cause);

    /** Returns true if the cluster takes over a failed write. Otherwise the log is reopened. */
    boolean delegateWriteFailure();
}
