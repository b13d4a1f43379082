// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.compaction.LastBatches;
import io.mortise.kernel.compaction.TransactionTracker;
import io.mortise.kernel.partition.compaction.LogCompaction;
import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.engine.GenerationChain;
import io.mortise.kernel.partition.engine.Generations;
import io.mortise.kernel.partition.lifecycle.LogControl;
import io.mortise.kernel.partition.read.HeaderWalk;
import io.mortise.kernel.partition.read.SliceBytes;
import io.mortise.kernel.partition.retention.LocalRetention;
import io.mortise.kernel.partition.retention.LogTrimming;
import io.mortise.kernel.partition.settings.PartitionInfo;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.BatchRewriter;
import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.StoredPrefix;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/** A partition as the tasks of the object store use it. Thread-safe. */
public final class TieredLog {
    private static final int READ_BYTES = 1 << 20;

    /**
     * Batches to upload, which stand for the offsets from {@code from} to {@code to} (exclusive).
     */
    public record Upload(long from, long to, ByteBuffer batches, boolean hasStubs) {}

    private final LogStateMachine log;
    private final LogTrimming trimming;
    private final LogCompaction compaction;
    private final LocalRetention local;
    private final PartitionContext context;
    private volatile long endAtLeadership = -1;

    TieredLog(
            LogStateMachine log,
            LogControl control,
            LogTrimming trimming,
            LogCompaction compaction,
            PartitionContext context) {
        this.log = log;
        this.trimming = trimming;
        this.compaction = compaction;
        this.context = context;
        this.local = new LocalRetention(log, control, trimming, context);
    }

    /** Returns the view of a partition of a {@link LogHost}. */
    public static TieredLog of(Partition partition) {
        return ((PartitionLog) partition).tier();
    }

    long wallMillis() {
        return context.clock().wallMillis();
    }

    void leadershipWon() {
        endAtLeadership = log.logEndOffset();
        local.leadershipWon();
    }

    /** Returns the end offset at which this node has begun to lead the log, or -1 if it has not. */
    public long endAtLeadership() {
        return endAtLeadership;
    }

    /** Returns the leader epoch in which an offset was written, or -1 if that is unknown. */
    public int leaderEpochAt(long offset) {
        return log.knownEpochAt(offset);
    }

    /** Returns true if compaction may have replaced objects of this log. */
    public boolean isCompactedInStore() {
        RemoteRoot root = info().remoteRoot();
        return info().settings().compact() != null || root.compaction().end() > root.start();
    }

    /** Returns true if a local record has a timestamp after a time. */
    public boolean hasTimestampAfter(long millis) {
        return extents().stream().anyMatch(it -> it.maxTimestampMillis() > millis);
    }

    public PartitionInfo info() {
        return log.info();
    }

    public LocalRetention local() {
        return local;
    }

    public LogTrimming trimming() {
        return trimming;
    }

    public LastBatches lastBatches() {
        return log.lastBatches();
    }

    public int leaderEpoch() {
        return log.leaderEpoch();
    }

    /**
     * Returns the offset below which records are committed, written and not part of an open
     * transaction.
     */
    public long stableEnd() {
        return log.compactableEnd();
    }

    /** Returns the start offset, which is never higher because this replica has lost records. */
    public long committedStart() {
        return context.isReplicated() ? trimming.committedStart() : log.logStartOffset();
    }

    /** Returns true if the topic asks for uploads, and no part of the log is only in memory. */
    public boolean uploads() {
        return info().tierSettings().uploads()
                && log.storage() instanceof GenerationChain chain
                && chain.links().stream().noneMatch(it -> Generations.isNonPersistent(it.engine()));
    }

    /** See {@link LogCompaction#restartCatchUp}. */
    public void restartCatchUp() {
        compaction.restartCatchUp();
    }

    /** See {@link LogCompaction#catchUp}. May block. */
    public boolean mayUploadNow() throws IOException {
        return !context.isReplicated() || compaction.catchUp(context.clock().wallMillis());
    }

    /**
     * Returns the offset below which a single node has no local records. A replica copies what it
     * has lost.
     */
    public long lostLocalEnd() {
        return context.isReplicated() ? 0 : info().coldEnd();
    }

    public long localBytes() {
        return localBytes(0, Long.MAX_VALUE);
    }

    /** Returns the local size of a range, taking the records of an extent to be equally large. */
    public long localBytes(long from, long to) {
        long bytes = 0;
        for (LogExtent extent : extents()) {
            double offsets =
                    (double) Math.min(to, extent.endOffset()) - Math.max(from, extent.baseOffset());
            if (offsets > 0) {
                bytes +=
                        Math.round(
                                offsets
                                        / (extent.endOffset() - extent.baseOffset())
                                        * extent.sizeBytes());
            }
        }
        return bytes;
    }

    /** Returns the estimated size of the records that are not in the store. */
    public long unuploadedBytes() {
        RemoteRoot root = info().remoteRoot();
        return wholeBytes(root.hasRecords() ? root.end() : 0, Long.MAX_VALUE);
    }

    /** Returns the estimated size of a local range, with the bodies of its stubs. */
    public long wholeBytes(long from, long to) {
        return localBytes(from, to) + log.packedBytes(from, to);
    }

    /** Returns the size of the records that are read from packs. */
    public long packedBytes() {
        return log.packedBytes(0, Long.MAX_VALUE);
    }

    /**
     * Returns the offset below which each cycle moves the records to objects, regardless of the
     * local retention.
     */
    public long rewriteEnd() {
        return info().tierSettings().packs()
                ? stableEnd()
                : Math.min(info().stubEnd(), stableEnd());
    }

    public boolean isOpen() {
        return log.isOpen();
    }

    /** Returns true if a transaction that began below an offset is still open. */
    public boolean hasOpenTransactionBelow(long offset) {
        return Math.min(offset, log.highWatermark()) > log.lastStableOffset();
    }

    /** A stub, and its offsets from one up to another (exclusive). */
    public record StoredStub(BatchStub stub, long from, long to) {}

    /** Visits the written stubs below an offset that have not been uploaded. May block. */
    public void forEachStub(long limit, Consumer<StoredStub> visitor) throws IOException {
        long end = Math.min(limit, log.writtenOffset());
        for (long next = Math.max(log.localStartOffset(), info().remoteRoot().end());
                next < end; ) {
            try (LogSlice slice = requireOpen().read(next, end, READ_BYTES)) {
                for (LogSlice.Part part : slice.parts()) {
                    HeaderWalk.over(
                            part,
                            (batches, at) -> {
                                if (BatchStub.isStub(batches, at)) {
                                    visitor.accept(
                                            new StoredStub(
                                                    BatchStub.read(batches, at),
                                                    BatchHeader.baseOffset(batches, at),
                                                    BatchHeader.lastOffset(batches, at) + 1));
                                }
                            });
                }
                next = slice.sizeInBytes() == 0 ? end : slice.nextOffset();
            }
        }
    }

    private LogStorage requireOpen() throws IOException {
        LogStorage open = log.storage();
        if (open == null) {
            throw new IOException(log.unavailable().message());
        }
        return open;
    }

    public long uploadLagBytes() {
        return uploads() ? unuploadedBytes() : 0;
    }

    /** Returns a size that the log has for certain, by which retention never deletes too much. */
    public long minimumBytes(RemoteRoot root) {
        return root.manifest().bytes()
                + extents().stream()
                        .filter(it -> it.baseOffset() >= root.end())
                        .mapToLong(LogExtent::sizeBytes)
                        .sum();
    }

    private List<LogExtent> extents() {
        LogStorage open = log.storage();
        return open == null ? List.of() : open.extents();
    }

    /**
     * Reads the batches after the root's end, without the records of aborted transactions. May
     * block.
     *
     * @param limit at most {@link #stableEnd}
     * @param maxBytes is exceeded only by the first batch
     * @param maxWholeBytes the same, but counts the bodies of stubs
     */
    public Upload readUpload(RemoteRoot root, long limit, int maxBytes, int maxWholeBytes)
            throws IOException {
        LogStorage open = requireOpen();
        var fitting = new StoredPrefix(maxWholeBytes, Integer.MAX_VALUE);
        var transactions = new TransactionTracker(log.abortedTransactions(root.end(), limit));
        ByteBuf target = Unpooled.buffer(maxBytes);
        long next = root.end();
        while (next < limit && target.writerIndex() < maxBytes) {
            int room = maxBytes - target.writerIndex();
            try (LogSlice slice = open.read(next, limit, Math.min(READ_BYTES, room))) {
                if (slice.sizeInBytes() > room && target.isReadable()) {
                    break;
                }
                for (LogSlice.Part part : slice.parts()) {
                    append(part, root.end(), transactions, target);
                }
                if (slice.nextOffset() <= next) {
                    throw new IOException("offset " + next + " is not written");
                }
                if (!fitting.extend(target)) {
                    next = fitting.nextOffset();
                    break;
                }
                next = slice.nextOffset();
            } catch (CorruptLogException e) {
                context.damage().found(info().logId(), log.toString(), next, e);
                throw e;
            }
        }
        return new Upload(
                root.end(), next, target.nioBuffer(0, fitting.storedBytes()), fitting.hasStubs());
    }

    /**
     * Reads a part into the target, and shortens it there, so that most batches are copied only
     * once.
     */
    private static void append(
            LogSlice.Part part, long from, TransactionTracker transactions, ByteBuf target)
            throws IOException {
        int begin = target.ensureWritable(part.length()).writerIndex();
        ByteBuf batches = target.slice(begin, part.length());
        SliceBytes.copy(part, batches.nioBuffer());
        for (int at = 0, size; at < part.length(); at += size) {
            size = BatchFormat.sizeBytes(batches, at);
            // A replica's filler for a gap may begin within what another replica has uploaded.
            if (BatchFormat.baseOffset(batches, at) < from
                    && BatchFormat.recordCount(batches, at) == 0) {
                continue;
            }
            if (transactions.advanceAndCheckDiscardable(batches, at)
                    && !BatchFormat.control(batches, at)) {
                target.writeBytes(withoutRecords(batches, at));
            } else if (begin + at == target.writerIndex()) {
                target.writerIndex(begin + at + size);
            } else {
                target.writeBytes(batches, at, size);
            }
        }
    }

    private static ByteBuffer withoutRecords(ByteBuf batches, int at) {
        if (BatchStub.isStub(batches, at)) {
            return BatchStub.read(batches, at).withoutRecords(batches, at).nioBuffer();
        }
        var rewriter = new BatchRewriter();
        rewriter.begin(batches, at, BatchRewriter.NO_HORIZON);
        return rewriter.finish();
    }

    @Override
    public String toString() {
        return log.toString();
    }
}
