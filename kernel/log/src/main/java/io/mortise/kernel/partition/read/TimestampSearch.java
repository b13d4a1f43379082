// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.read;

import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.Decompressor;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.storage.LogStorage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * One search by timestamp below the high watermark, which finds the exact record within a batch.
 * May block.
 */
final class TimestampSearch {
    private static final int READ_BYTES = 256 << 10;

    private final LogStateMachine log;
    private final LogReads reads;
    private final ColdReads cold;
    private final PartitionContext context;
    private final RecordCursor cursor = new RecordCursor();
    private long offset = -1;
    private long timestampMillis = -1;
    private int leaderEpoch = -1;

    /** True if the greatest timestamp so far is that of a stub, whose body has not been read. */
    private boolean inStub;

    TimestampSearch(LogStateMachine log, LogReads reads, ColdReads cold, PartitionContext context) {
        this.log = log;
        this.reads = reads;
        this.cold = cold;
        this.context = context;
    }

    /** Returns the offset found, or -1 if no record matched. */
    long offset() {
        return offset;
    }

    long timestampMillis() {
        return timestampMillis;
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    void firstAtOrAfter(long wanted) throws IOException {
        List<LogExtent> local = extents();
        long from = log.localStartOffset();
        if (scanCold(from, wanted, (batches, at) -> lookInside(batches, at, wanted))) {
            return;
        }
        for (LogExtent extent : local) {
            if (extent.maxTimestampMillis() >= wanted) {
                break;
            }
            from = Math.max(from, extent.endOffset());
        }
        TimeMarks marks = reads.timeMarks(from);
        TimeMarks.Mark start = marks.before(wanted);
        scan(start.offset(), log.highWatermark(), new MarkingLook(marks, start, wanted));
    }

    /** Searches for a timestamp, and marks the batches that it has passed. */
    private final class MarkingLook implements BatchLook {
        private final TimeMarks marks;
        private final long wanted;
        private long maxTimestampMillis;
        private long unmarkedBytes;

        MarkingLook(TimeMarks marks, TimeMarks.Mark start, long wanted) {
            this.marks = marks;
            this.wanted = wanted;
            this.maxTimestampMillis = start.maxTimestampMillis();
        }

        @Override
        public boolean found(ByteBuffer batches, int at) throws IOException {
            maxTimestampMillis =
                    Math.max(maxTimestampMillis, BatchHeader.maxTimestamp(batches, at));
            unmarkedBytes += BatchHeader.sizeInBytes(batches, at);
            if (unmarkedBytes >= TimeMarks.INTERVAL_BYTES) {
                unmarkedBytes = 0;
                marks.add(
                        new TimeMarks.Mark(
                                BatchHeader.lastOffset(batches, at) + 1, maxTimestampMillis));
            }
            return lookInside(batches, at, wanted);
        }
    }

    void greatest() throws IOException {
        List<LogExtent> stored = extents();
        long localStart = log.localStartOffset();
        long storedEnd = localStart;
        List<LogExtent> likeliestFirst = new ArrayList<>(stored);
        likeliestFirst.sort(Comparator.comparingLong(LogExtent::maxTimestampMillis).reversed());
        for (LogExtent extent : likeliestFirst) {
            storedEnd = Math.max(storedEnd, extent.endOffset());
            boolean may = extent.maxTimestampMillis() > timestampMillis;
            boolean earlier =
                    extent.maxTimestampMillis() == timestampMillis && extent.baseOffset() < offset;
            if (extent.maxTimestampMillis() >= 0 && (may || earlier)) {
                scan(
                        Math.max(localStart, extent.baseOffset()),
                        extent.endOffset(),
                        this::keepGreatest);
            }
        }
        scan(storedEnd, log.highWatermark(), this::keepGreatest);
        if (inStub) {
            lookInsideStub(offset, timestampMillis);
        }
        greatestInCold(localStart);
    }

    /**
     * The index's highest timestamp may be that of a deleted record, so the search widens until it
     * finds one.
     */
    private void greatestInCold(long end) throws IOException {
        long highest = log.info().remoteRoot().manifest().maxTimestamp();
        BatchLook look =
                (batches, at) -> {
                    keepGreatest(batches, at);
                    return timestampMillis == highest && offset < end;
                };
        long wanted = highest;
        while (!scanCold(end, Math.max(wanted, timestampMillis), look)
                && wanted > Math.max(0, timestampMillis)) {
            wanted -= Math.min(wanted, highest - wanted + 1);
        }
    }

    /**
     * Scans the blocks below {@code end} that reach a timestamp. Returns true if {@code look} ended
     * the search.
     */
    private boolean scanCold(long end, long wanted, BatchLook look) throws IOException {
        long from = log.logStartOffset();
        while (from < end) {
            LogExtent block = cold.findBlock(from, wanted);
            if (block == null) {
                return false;
            }
            if (scan(block.baseOffset(), Math.min(end, block.endOffset()), look)) {
                return true;
            }
            from = block.endOffset();
        }
        return false;
    }

    private List<LogExtent> extents() {
        LogStorage storage = log.storage();
        if (storage == null) {
            throw new RefusedException(log.unavailable());
        }
        return storage.extents();
    }

    private boolean scan(long from, long to, BatchLook look) throws IOException {
        long next = Math.max(from, log.logStartOffset());
        long end = Math.min(to, log.highWatermark());
        while (next < end) {
            try (FetchedBatches read =
                    reads.readStoredNow(next, READ_BYTES, Visibility.COMMITTED)) {
                if (read.sizeInBytes() == 0 || look(read, look)) {
                    return read.sizeInBytes() > 0;
                }
                next = read.nextOffset();
            }
        }
        return false;
    }

    private static boolean look(FetchedBatches read, BatchLook look) throws IOException {
        for (FetchedBatches.Part part : read.parts()) {
            ByteBuffer batches = SliceBytes.of(part);
            int at = batches.position();
            while (at < batches.limit()) {
                if (look.found(batches, at)) {
                    return true;
                }
                at += BatchHeader.sizeInBytes(batches, at);
            }
        }
        return false;
    }

    private boolean keepGreatest(ByteBuffer batches, int at) throws IOException {
        long greatest = BatchHeader.maxTimestamp(batches, at);
        boolean better =
                greatest > timestampMillis
                        || (greatest == timestampMillis
                                && BatchHeader.baseOffset(batches, at) < offset);
        if (better
                && BatchStub.isStub(batches, at)
                && BatchHeader.baseOffset(batches, at) >= log.logStartOffset()) {
            inStub = true;
            offset = BatchHeader.baseOffset(batches, at);
            timestampMillis = greatest;
            leaderEpoch = BatchHeader.leaderEpoch(batches, at);
        } else if (better && lookInside(batches, at, greatest)) {
            inStub = false;
        }
        return false;
    }

    private boolean lookInside(ByteBuffer batches, int at, long wanted) throws IOException {
        if (BatchHeader.maxTimestamp(batches, at) < wanted) {
            return false;
        }
        if (BatchStub.isStub(batches, at)) {
            return lookInsideStub(BatchHeader.lastOffset(batches, at), wanted);
        }
        int size = BatchHeader.sizeInBytes(batches, at);
        ByteBuf batch = Unpooled.wrappedBuffer(batches.slice(at, size));
        if ((BatchHeader.attributes(batches, at) & BatchHeader.COMPRESSION_MASK) == 0) {
            cursor.reset(batch, 0);
            return lookAtRecords(batches, at, wanted);
        }
        var decompressor =
                new Decompressor(
                        context.memory().allocator(), context.options().maxDecompressedBytes());
        ByteBuf records = decompressor.decompress(batch, 0);
        if (records == null) {
            throw new RefusedException(
                    Reason.CORRUPT,
                    log.info().label()
                            + ": cannot decompress the batch at offset "
                            + BatchHeader.baseOffset(batches, at)
                            + ": "
                            + decompressor.fault());
        }
        try {
            cursor.reset(batch, 0, records, records.readerIndex(), records.writerIndex());
            return lookAtRecords(batches, at, wanted);
        } finally {
            cursor.clear();
            records.release();
        }
    }

    private boolean lookInsideStub(long stubOffset, long wanted) throws IOException {
        try (FetchedBatches whole = reads.readNow(stubOffset, 1, Visibility.COMMITTED)) {
            return look(whole, (joined, at) -> lookInside(joined, at, wanted));
        }
    }

    private boolean lookAtRecords(ByteBuffer batches, int at, long wanted) {
        while (cursor.next()) {
            if (cursor.timestampMillis() >= wanted && cursor.offset() >= log.logStartOffset()) {
                offset = cursor.offset();
                timestampMillis = cursor.timestampMillis();
                leaderEpoch = BatchHeader.leaderEpoch(batches, at);
                return true;
            }
        }
        return false;
    }

    private interface BatchLook {
        /** Examines one batch. Returns true to end the search. */
        boolean found(ByteBuffer batches, int at) throws IOException;
    }
}
