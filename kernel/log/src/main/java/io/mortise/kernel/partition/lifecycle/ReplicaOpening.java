// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.lifecycle;

import io.mortise.kernel.partition.core.DamagedRange;
import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.core.Replication;
import io.mortise.kernel.partition.engine.GenerationChain;
import io.mortise.kernel.partition.engine.Generations;
import io.mortise.kernel.partition.producer.PartitionState;
import io.mortise.kernel.partition.settings.PartitionSettings;
import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.storage.CorruptLogException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * A member's log opens only if it is complete, and follows until the node is elected.
 *
 * @param baseEpoch the partition's epoch in the metadata. The log leads with this plus the term
 */
record ReplicaOpening(
        LogStateMachine log,
        StateSnapshots snapshots,
        Generations generations,
        RebuildMarker rebuildMarker,
        int baseEpoch,
        Replication replication)
        implements LogOpening {
    /** A replica lacks records that the cluster has committed. */
    private static final class IncompleteReplica extends IOException {
        private static final long serialVersionUID = 1L;

        IncompleteReplica(String message) {
            super(message);
        }
    }

    private LogId id() {
        return log.info().logId();
    }

    @Override
    public @Nullable Refusal blocker() {
        if (replication.isCopying()) {
            return new Refusal(Reason.NOT_READY, log.info().label() + " is being copied");
        }
        if (replication.isSuspended(id())) {
            return log.info()
                    .cannotWrite(
                            "its storage fails on several nodes; see 'mortise cluster status'");
        }
        return null;
    }

    @Override
    public void requireOpenable() throws IOException {
        if (rebuildMarker.exists()) {
            throw new IncompleteReplica("has been copied only in part");
        }
    }

    /** The root may be ahead of a replica, which the following entries bring up to it. */
    @Override
    public GenerationChain alignWithRoot(
            GenerationChain opened, PartitionSettings settings, int epoch) {
        return opened;
    }

    /** Also checks that the log reaches the offsets that it had forced before. */
    @Override
    public @Nullable PartitionState savedState(GenerationChain opened) throws IOException {
        if (Generations.isNonPersistent(opened.active().engine())) {
            // The state file may have open transactions whose markers were lost with the records.
            snapshots.delete();
        }
        PartitionState saved = snapshots.read();
        long forced =
                Math.max(replication.checkpointed(id()).end(), saved == null ? 0 : saved.offset());
        if (opened.endOffset() < forced) {
            throw new IncompleteReplica(
                    "ends at offset %d, but the cluster has committed it up to offset %d"
                            .formatted(opened.endOffset(), forced));
        }
        return saved;
    }

    @Override
    public IOException replayFailed(GenerationChain opened, IOException cause) {
        return replication.readFailed(id(), opened.endOffset() - 1, cause)
                ? new IncompleteReplica("is unreadable: " + cause.getMessage())
                : cause;
    }

    @Override
    public boolean start(
            GenerationChain opened, PartitionState state, int epoch, boolean holdsBack) {
        long start = replication.checkpointed(id()).start();
        log.follow(opened.active().engine().writer(), opened, state, start, holdsBack);
        // After a copy, a later entry may still show that these records were deleted.
        long localStart = Math.max(start, log.info().remoteRoot().localStart());
        if (opened.startOffset() > localStart
                && !Generations.isNonPersistent(opened.active().engine())) {
            replication.damaged(new DamagedRange(id(), localStart, opened.startOffset(), ""));
        }
        return false;
    }

    @Override
    public boolean promote() {
        long term = replication.term();
        return term != Replication.NO_TERM && log.promote(Math.toIntExact(baseEpoch + term));
    }

    @Override
    public int engineEpoch() {
        return baseEpoch;
    }

    @Override
    public Durability engineDurability(GenerationChain open, PartitionSettings settings) {
        return generations.level(open.active().engine(), settings);
    }

    @Override
    public boolean delegateOpenFailure(Exception cause) {
        String problem;
        if (cause instanceof IncompleteReplica) {
            problem = String.valueOf(cause.getMessage());
        } else if (cause.getCause() instanceof CorruptLogException corrupt) {
            problem = "is damaged: " + corrupt.getMessage();
        } else {
            return false;
        }
        log.withoutStorage(new Refusal(Reason.CORRUPT, log.info().label() + " " + problem));
        replication.incomplete(log + " " + problem);
        return true;
    }

    /** Reopening only this log would assign offsets again that the cluster may commit. */
    @Override
    public boolean delegateWriteFailure() {
        replication.failed("the storage of " + log + " failed");
        return true;
    }
}
