// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import io.mortise.spi.Durability;

/** The order in which a node commits and writes batches. The methods do not block. */
public interface CommitPolicy {
    /** The stages that batches pass through on this node, in order. */
    enum Progress {
        /** The batches have offsets and are in memory. */
        SEQUENCED,
        /** The batches have been written to the operating system. */
        FLUSHED,
        /** The batches have been forced to the storage device. */
        FORCED
    }

    /**
     * Returns true if the offsets below {@code end} are committed by reaching a stage. Otherwise
     * only {@link LogStateMachine#applyCommitted} commits them. Runs under the lock of the log.
     *
     * @param asked the durability level of the topic
     */
    boolean commits(LogStateMachine log, long end, Progress progress, Durability asked);

    /** Returns true if an append wakes the writer, and false if only its commit does. */
    boolean writesUncommitted();

    /** Returns the offset up to which the engine may receive batches. */
    default long writableEnd(LogOffsets offsets) {
        return writesUncommitted() ? offsets.end() : offsets.highWatermark();
    }

    /** Returns the offset below which records are committed and survive a restart of this node. */
    long durableEnd(LogOffsets offsets);

    /** Returns the offset below which the engine's records may be rewritten. */
    long storedEnd(LogOffsets offsets);

    /** Returns the level of a write for a topic with the given one. */
    Durability writeDurability(Durability asked);

    /** Returns the epoch that a write passes to the engine. */
    int writeEpoch(int leaderEpoch);

    /** Returns true if the unwritten batches and their appends outlast a failed round. */
    boolean keepsUnwritten(LogOffsets offsets);

    /** A single node writes batches at once, and commits them by their progress. */
    class Local implements CommitPolicy {
        @Override
        public boolean commits(LogStateMachine log, long end, Progress progress, Durability asked) {
            return switch (asked) {
                case NONE, MEMORY -> true;
                case OS -> progress != Progress.SEQUENCED;
                case DISK -> progress == Progress.FORCED;
            };
        }

        @Override
        public boolean writesUncommitted() {
            return true;
        }

        @Override
        public long durableEnd(LogOffsets offsets) {
            return offsets.highWatermark();
        }

        @Override
        public long storedEnd(LogOffsets offsets) {
            return offsets.written();
        }

        @Override
        public Durability writeDurability(Durability asked) {
            return asked;
        }

        @Override
        public int writeEpoch(int leaderEpoch) {
            return leaderEpoch;
        }

        /** Keeps batches acknowledged at durability MEMORY, even if the level has changed. */
        @Override
        public boolean keepsUnwritten(LogOffsets offsets) {
            return offsets.highWatermark() > offsets.written();
        }
    }

    /** A member writes and forces batches after {@link LogStateMachine#applyCommitted}. */
    record Replicated() implements CommitPolicy {
        @Override
        public boolean commits(LogStateMachine log, long end, Progress progress, Durability asked) {
            return false;
        }

        @Override
        public boolean writesUncommitted() {
            return false;
        }

        @Override
        public long durableEnd(LogOffsets offsets) {
            return offsets.forced();
        }

        @Override
        public long storedEnd(LogOffsets offsets) {
            return offsets.forced();
        }

        @Override
        public Durability writeDurability(Durability asked) {
            return Durability.DISK;
        }

        @Override
        public int writeEpoch(int leaderEpoch) {
            return WriteRun.EPOCH_OF_BATCHES;
        }

        /** The cluster may still commit them. */
        @Override
        public boolean keepsUnwritten(LogOffsets offsets) {
            return true;
        }
    }
}
