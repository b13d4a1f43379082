// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.partition.compaction.LogCompaction;
import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.core.Replication.Range;
import io.mortise.kernel.partition.engine.GenerationChain;
import io.mortise.kernel.partition.engine.Generations;
import io.mortise.kernel.partition.lifecycle.CopyWriter;
import io.mortise.kernel.partition.lifecycle.LogControl;
import io.mortise.kernel.partition.retention.LogTrimming;
import io.mortise.spi.LogId;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition.Visibility;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * This node's copy of a partition, as the cluster's replication uses it. One thread at a time
 * proposes, and one at a time applies. Only {@link #openForCopy} and {@link #deleteBelowStart}
 * block.
 */
public final class Replica {
    private final LogStateMachine log;
    private final LogControl control;
    private final LogTrimming trimming;
    private final LogCompaction compaction;
    private final CopyReader copyReader;
    private final Replicas replicas;

    /** True while this replica is in the queue of {@link Replicas#pollUnproposed}. */
    private final AtomicBoolean queued = new AtomicBoolean();

    /** The offset after the last proposed record. Used only by the proposing thread. */
    private long proposedEnd;

    Replica(
            LogStateMachine log,
            LogControl control,
            LogTrimming trimming,
            LogCompaction compaction,
            PartitionContext context,
            Replicas replicas) {
        this.log = log;
        this.control = control;
        this.copyReader = new CopyReader(log, control, trimming, context);
        this.trimming = trimming;
        this.compaction = compaction;
        this.replicas = replicas;
    }

    public LogId id() {
        return log.info().logId();
    }

    /** Returns null if the log is open, and otherwise the reason why it is not. */
    public @Nullable String unavailable() {
        return log.isOpen() ? null : log.unavailable().message();
    }

    /** Returns true if the log's engine runs, but has failed to open it. */
    public boolean hasFailedToOpen() {
        return !log.isOpen() && control.hasFailedToOpen();
    }

    /** Returns the offsets that are committed and not deleted. */
    public Range committed() {
        return new Range(trimming.committedStart(), log.highWatermark());
    }

    /**
     * Has the other members delete the records of a log in memory that this leader lost at its last
     * restart. No client can read them, and retention here would never free their memory.
     */
    public void releaseLostRecords() {
        if (log.storage() instanceof GenerationChain chain
                && Generations.isNonPersistent(chain.active().engine())
                && log.logStartOffset() > trimming.committedStart()) {
            replicas.replication().proposeStart(id(), log.logStartOffset());
        }
    }

    /** Returns the offset below which this node's engine has forced all records. */
    public long forcedOffset() {
        return log.durableOffset();
    }

    /** Called after the leader has sequenced a batch. */
    void sequenced() {
        if (!queued.get() && queued.compareAndSet(false, true)) {
            replicas.enqueue(this);
        }
    }

    /**
     * Returns the next batches to propose, or null if there are none. The first batch is returned
     * even if it exceeds {@code maxBytes}. The caller must close the result, whose parts are all in
     * memory. If batches remain, the replica is queued again.
     */
    public @Nullable FetchedBatches takeUnproposed(int maxBytes) {
        queued.set(false);
        // Batches below the high watermark were proposed by this or an earlier leader.
        long from = Math.max(proposedEnd, log.highWatermark());
        if (from >= log.logEndOffset()) {
            return null;
        }
        FetchedBatches batches = log.peekCached(from, maxBytes, Visibility.SEQUENCED);
        if (batches == null || batches.sizeInBytes() == 0) {
            return null; // the log has been closed
        }
        proposedEnd = batches.nextOffset();
        if (proposedEnd < log.logEndOffset()) {
            sequenced();
        }
        return batches;
    }

    /** See {@link LogStateMachine#applyCommitted}. */
    public boolean applyBatches(ByteBuffer batches) {
        return log.applyCommitted(batches);
    }

    /** Applies a committed start offset. Returns false if the log is not open yet. */
    public boolean applyStart(long offset) {
        if (!log.isOpen()) {
            return false;
        }
        trimming.applyStart(offset);
        return true;
    }

    /** Has the engine delete the records below the checkpointed start offset now. */
    public void deleteBelowStart() {
        trimming.deleteBelowStart();
    }

    /** Applies a committed thinning. Returns false if the log is not open yet. */
    public boolean applyThinning(Range range, long[] needed) {
        if (!log.isOpen()) {
            return false;
        }
        trimming.applyThinning(range, needed);
        return true;
    }

    /** Applies the offset below which the leader has compacted the log. */
    public void applyCompaction(long end) {
        compaction.leaderCompacted(end);
    }

    /** Returns the way in which another node reads this replica to copy it. */
    public CopyReader copyReader() {
        return copyReader;
    }

    /** See {@link LogControl#openForCopy}. */
    public CopyWriter openForCopy() throws IOException {
        return control.openForCopy();
    }

    @Override
    public String toString() {
        return log.toString();
    }
}
