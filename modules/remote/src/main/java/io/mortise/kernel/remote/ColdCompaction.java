// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.compaction.BatchFilter;
import io.mortise.kernel.compaction.CompactionPoint;
import io.mortise.kernel.compaction.KeyOffsets;
import io.mortise.kernel.compaction.KeyScan;
import io.mortise.kernel.compaction.TransactionTracker;
import io.mortise.kernel.partition.TieredLog;
import io.mortise.kernel.partition.settings.CompactionSettings;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.tiered.RemoteLog;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * One compaction of the records that are only in the store. It proceeds in bounded steps, between
 * which the partition uploads, and a step that has failed can be repeated. Not thread-safe; blocks.
 */
final class ColdCompaction {
    private static final int READ_BYTES = 1 << 20;
    private static final int READS_PER_STEP = 32;

    private final TieredLog log;
    private final TierEnvironment environment;
    private final long deleteRetentionMillis;
    private final long start;
    private final KeyOffsets keys;
    private final KeyScan scan;

    /** Null while the keys are collected. */
    private @Nullable BatchFilter filter;

    private long next;
    private long end;
    private long keptBytes;

    // The replacement that is being collected.
    private final ByteBuf kept = Unpooled.buffer();
    private long from = -1;
    private boolean changed;
    private boolean complete;

    private ColdCompaction(
            TieredLog log,
            TierEnvironment environment,
            CompactionSettings settings,
            CompactionPoint point,
            long end) {
        this.log = log;
        this.environment = environment;
        this.deleteRetentionMillis = settings.deleteRetentionMillis();
        this.start = point.start();
        this.next = point.end();
        this.end = end;
        this.keys = new KeyOffsets(environment.options().compactionMapBytes());
        this.scan =
                new KeyScan(
                        keys,
                        new TransactionTracker(List.of()),
                        next,
                        ByteBufAllocator.DEFAULT,
                        environment.options().maxDecompressedBytes());
    }

    /** Returns the compaction that the topic's settings ask for, or null. */
    static @Nullable ColdCompaction ifDue(TieredLog log, TierEnvironment environment)
            throws IOException {
        CompactionSettings settings = log.info().settings().compact();
        RemoteRoot root = log.info().remoteRoot();
        CompactionPoint point = root.compaction().after(root.start());
        long now = environment.clock().wallMillis();
        boolean horizonPassed = point.lastHorizonMillis() >= 0 && point.lastHorizonMillis() <= now;
        if (settings == null || (point.end() == root.localStart() && !horizonPassed)) {
            return null;
        }
        RemoteLog remote = environment.access().open(log.info().logId(), root);
        long end =
                settings.minLagMillis() == 0
                        ? root.localStart()
                        : Math.clamp(
                                remote.endOfExpired(now - settings.minLagMillis(), 0),
                                point.end(),
                                root.localStart());
        long bytes = root.manifest().bytes();
        boolean dirty =
                end > point.end()
                        && (bytes - point.bytes() > settings.minDirtyRatio() * bytes
                                || (settings.maxLagMillis() < now
                                        && remote.endOfExpired(now - settings.maxLagMillis(), 0)
                                                > point.end()));
        if (!dirty && !horizonPassed) {
            return null;
        }
        long unheld = unheldEnd(log, remote, point.end(), end);
        return unheld > point.end() || horizonPassed
                ? new ColdCompaction(log, environment, settings, point, unheld)
                : null;
    }

    /** Returns the end of the batches of a range in which no reader has a record pending. */
    private static long unheldEnd(TieredLog log, RemoteLog remote, long from, long end)
            throws IOException {
        long unheld = end > from ? Math.max(from, log.trimming().compactableBelow(end)) : end;
        if (unheld == from || unheld == end) {
            return unheld;
        }
        ByteBuffer batch = remote.read(unheld, end, READ_BYTES);
        return batch.hasRemaining()
                ? Math.clamp(BatchHeader.baseOffset(batch, batch.position()), from, unheld)
                : unheld;
    }

    /**
     * Takes a step. Returns the batches that replace a range, until {@link #replaced} is called, or
     * null.
     */
    TieredLog.@Nullable Upload step(RemoteLog remote, int objectBytes) throws IOException {
        for (int i = 0; i < READS_PER_STEP && !complete && reached() == null; i++) {
            if (filter == null) {
                collectKeys(remote.read(next, end, READ_BYTES));
                continue;
            }
            long objectEnd = remote.objectEnd(next);
            filter(filter, remote.read(next, end, READ_BYTES));
            complete = next >= end || (next == objectEnd && kept.writerIndex() >= objectBytes / 2);
            if (complete && !changed) {
                replaced();
            }
        }
        return complete ? new TieredLog.Upload(from, next, kept.nioBuffer(), false) : null;
    }

    private void collectKeys(ByteBuffer read) {
        ByteBuf batches = Unpooled.wrappedBuffer(read);
        for (int at = 0; at < batches.writerIndex(); at += BatchFormat.sizeBytes(batches, at)) {
            if (!scan.add(batches, at)) {
                end = next; // The other keys do not fit, and wait for the next compaction.
                break;
            }
            next = BatchFormat.nextOffset(batches, at);
        }
        if (next >= end || !read.hasRemaining()) {
            keys.markScanned(end - 1);
            var terms =
                    new BatchFilter.Parameters(
                            keys,
                            log.lastBatches(),
                            end,
                            log.local().forgottenBelow(),
                            environment.clock().wallMillis(),
                            deleteRetentionMillis);
            filter =
                    new BatchFilter(
                            terms,
                            new TransactionTracker(List.of()),
                            ByteBufAllocator.DEFAULT,
                            environment.options().maxDecompressedBytes());
            next = start;
        }
    }

    private void filter(BatchFilter rules, ByteBuffer read) {
        ByteBuf batches = Unpooled.wrappedBuffer(read);
        next = end;
        for (int at = 0; at < batches.writerIndex(); at += BatchFormat.sizeBytes(batches, at)) {
            from = from < 0 ? BatchFormat.baseOffset(batches, at) : from;
            BatchFilter.Outcome outcome = rules.filter(batches, at);
            switch (outcome) {
                case SAME -> kept.writeBytes(batches, at, BatchFormat.sizeBytes(batches, at));
                case CHANGED -> kept.writeBytes(rules.rewritten());
                case GONE -> {}
            }
            changed |= outcome != BatchFilter.Outcome.SAME;
            next = BatchFormat.nextOffset(batches, at);
        }
    }

    /** Called when the last replacement has been committed. */
    void replaced() {
        keptBytes += kept.writerIndex();
        kept.clear();
        from = -1;
        changed = false;
        complete = false;
    }

    /** Returns the new compaction point, or null while there are steps left. */
    @Nullable CompactionPoint reached() {
        return filter == null || next < end || complete
                ? null
                : new CompactionPoint(start, end, keptBytes, filter.lastHorizonMillis());
    }
}
