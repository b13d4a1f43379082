// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.lifecycle;

import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.engine.GenerationChain;
import io.mortise.kernel.partition.engine.Generations;
import io.mortise.kernel.partition.file.EpochFloor;
import io.mortise.kernel.partition.producer.PartitionState;
import io.mortise.kernel.partition.settings.PartitionSettings;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.Durability;
import io.mortise.spi.Refusal;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * A single node's log leads under a new epoch whenever it is opened, with the records that it has.
 */
record LocalOpening(
        LogStateMachine log, StateSnapshots snapshots, Generations generations, EpochFloor epochs)
        implements LogOpening {
    @Override
    public @Nullable Refusal blocker() {
        return null;
    }

    @Override
    public void requireOpenable() {}

    @Override
    public GenerationChain alignWithRoot(
            GenerationChain opened, PartitionSettings settings, int epoch) throws IOException {
        RemoteRoot root = log.info().remoteRoot();
        if (opened.endOffset() < root.end()) {
            // A power loss has taken records that were uploaded before they were forced.
            opened.close();
            return generations.recreate(settings, epoch, root.end());
        }
        if (opened.startOffset() < root.start()) {
            generations.drop(opened, root.start());
            opened.advanceStart(root.start());
        }
        return opened;
    }

    @Override
    public @Nullable PartitionState savedState(GenerationChain opened) throws IOException {
        return snapshots.read();
    }

    @Override
    public IOException replayFailed(GenerationChain opened, IOException cause) {
        return cause;
    }

    @Override
    public boolean start(GenerationChain opened, PartitionState state, int epoch, boolean holdsBack)
            throws IOException {
        int reserved = epochs.reserveAtLeast(Math.max(epoch, state.epochs().latest() + 1));
        log.lead(opened.active().engine().writer(), opened, state, reserved, holdsBack);
        return true;
    }

    @Override
    public boolean promote() {
        return false;
    }

    @Override
    public int engineEpoch() {
        return log.leaderEpoch();
    }

    @Override
    public Durability engineDurability(GenerationChain open, PartitionSettings settings) {
        return settings.durability();
    }

    @Override
    public boolean delegateOpenFailure(Exception cause) {
        return false;
    }

    @Override
    public boolean delegateWriteFailure() {
        return false;
    }
}
