// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.backup;

import io.mortise.kernel.metadata.BackupGaps;
import io.mortise.kernel.partition.TieredLog;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.PackId;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Decides which records in packs a backup omits, and keeps account of them. An omitted batch keeps
 * its offsets and its producer's sequence. Not thread-safe; blocks.
 */
final class PackedRecords {
    /** A backup for the store is repeated every cycle, through the active node and its disk. */
    private static final long MAX_STORE_BACKUP_BYTES = 1L << 30;

    /** The same for one partition whose uploads wait for an open transaction. */
    private static final long MAX_BLOCKED_BYTES = 4 << 20;

    private static final int STUB_BYTES = 64 << 10;
    private static final int MAX_RANGES = 1_000;

    private static final int MAX_RUNS = 10;
    private static final String BEHIND = "their upload is behind";

    /** The omitted records of one log that have the same cause. */
    private static final class Gap {
        /** The first runs of consecutive offsets, from their first to their last. */
        private final TreeMap<Long, Long> runs = new TreeMap<>();

        private long last = -1;
        private long records;

        void add(long from, long to, int count) {
            Map.Entry<Long, Long> run = runs.lastEntry();
            if (run != null && run.getValue() == from - 1) {
                runs.put(run.getKey(), to);
            } else if (runs.size() < MAX_RUNS) {
                runs.put(from, to);
            }
            last = to;
            records += count;
        }

        String offsets() {
            return runs.entrySet().stream()
                            .map(
                                    it ->
                                            it.getKey()
                                                    + (it.getKey().equals(it.getValue())
                                                            ? ""
                                                            : " to " + it.getValue()))
                            .collect(Collectors.joining(", "))
                    + (runs.lastEntry().getValue() == last ? "" : " and some more up to " + last);
        }
    }

    private final boolean forStore;
    private final @Nullable PreviousBackup previous;
    private final Set<Integer> unreadableGroups = new HashSet<>();
    private final List<String> ranges = new ArrayList<>();
    private long omittedRecords;
    private long unlistedRecords;
    private long copiedBytes;

    /**
     * Prepares to omit the records of journal groups that cannot be read.
     *
     * @param forStore true to limit the packed bytes too
     * @param previous the backup that this one replaces, whose records it keeps
     */
    PackedRecords(boolean forStore, @Nullable PreviousBackup previous) {
        this.previous = previous;
        this.forStore = forStore;
    }

    BackupGaps gaps() {
        List<String> listed = new ArrayList<>(ranges);
        if (unlistedRecords > 0) {
            listed.add(unlistedRecords + " records of further partitions");
        }
        return new BackupGaps(omittedRecords, listed);
    }

    /** One attempt to copy a log. */
    final class Log {
        private final RetryingPartition partition;
        private final long end;
        private final long blockedFrom;
        private final Map<String, Gap> gapsByCause = new LinkedHashMap<>();

        Log(RetryingPartition partition, long start, long end) {
            this.partition = partition;
            this.end = end;
            long stable = partition.led().lastStableOffset();
            this.blockedFrom =
                    forStore
                                    && stable <= start
                                    && stable < end
                                    && TieredLog.of(partition.led()).packedBytes()
                                            > MAX_BLOCKED_BYTES
                            ? stable
                            : Long.MAX_VALUE;
        }

        /** Like {@link RetryingPartition#read}. */
        RetryingPartition.@Nullable Read read(long offset, int maxBytes) throws IOException {
            Partition log = partition.led();
            if (offset < log.localStartOffset() || !log.mayReadRemotely(offset)) {
                return partition.read(offset, end, maxBytes);
            }
            RetryingPartition.Read stored = partition.readStored(offset, end, STUB_BYTES);
            if (stored == null || !stored.bytes().hasRemaining()) {
                return stored;
            }
            ByteBuf batches = Unpooled.wrappedBuffer(stored.bytes());
            return whyOmitted(batches, 0) == null
                    ? join(offset, batches, maxBytes)
                    : omit(batches, maxBytes);
        }

        private @Nullable String whyOmitted(ByteBuf batches, int at) {
            if (!BatchStub.isStub(batches, at)) {
                return null;
            }
            int place = BatchStub.read(batches, at).pack().place();
            if (BatchFormat.baseOffset(batches, at) >= blockedFrom) {
                return "an open transaction keeps them from being uploaded";
            }
            if (unreadableGroups.contains(place)) {
                return "journal group " + place + " cannot be read";
            }
            return forStore && copiedBytes >= MAX_STORE_BACKUP_BYTES ? BEHIND : null;
        }

        /** Reads the leading batches that are not omitted. */
        private RetryingPartition.@Nullable Read join(long offset, ByteBuf batches, int maxBytes)
                throws IOException {
            int wholeBytes = 0;
            for (int at = 0;
                    at < batches.writerIndex()
                            && wholeBytes < maxBytes
                            && whyOmitted(batches, at) == null;
                    at += BatchFormat.sizeBytes(batches, at)) {
                wholeBytes += BatchStub.wholeBytes(batches, at);
            }
            PackId first = BatchStub.isStub(batches, 0) ? BatchStub.read(batches, 0).pack() : null;
            if (first == null || first.isInStore()) {
                return counted(partition.read(offset, end, wholeBytes));
            }
            try {
                return counted(partition.readWithFewRetries(offset, end, wholeBytes));
            } catch (RefusedException refused) {
                if (refused.refusal().reason() != Reason.REMOTE_UNAVAILABLE) {
                    throw refused;
                }
                unreadableGroups.add(first.place());
                return new RetryingPartition.Read(ByteBuffer.allocate(0), 0, offset);
            }
        }

        private RetryingPartition.@Nullable Read counted(RetryingPartition.@Nullable Read read) {
            copiedBytes += read == null ? 0 : read.bytes().remaining();
            return read;
        }

        /** Replaces the leading stubs that are not joined. */
        private RetryingPartition.Read omit(ByteBuf batches, int maxBytes) throws IOException {
            ByteBuf result = Unpooled.buffer();
            int count = 0;
            long next = 0;
            String why;
            for (int at = 0;
                    at < batches.writerIndex()
                            && result.writerIndex() < maxBytes
                            && (why = whyOmitted(batches, at)) != null;
                    at += BatchFormat.sizeBytes(batches, at)) {
                BatchStub stub = BatchStub.read(batches, at);
                long base = BatchFormat.baseOffset(batches, at);
                next = BatchFormat.nextOffset(batches, at);
                count++;
                ByteBuf kept =
                        previous == null || why.equals(BEHIND)
                                ? null
                                : previous.find(partition.led().logId(), base, stub);
                if (kept == null) {
                    result.writeBytes(stub.withoutRecords(batches, at));
                    gapsByCause
                            .computeIfAbsent(why, _ -> new Gap())
                            .add(base, next - 1, stub.recordCount());
                } else {
                    result.writeBytes(kept);
                    copiedBytes += kept.capacity();
                }
            }
            return new RetryingPartition.Read(result.nioBuffer(), count, next);
        }

        /** Adds the omitted records to the backup's gaps, once the log is copied. */
        void finish() {
            gapsByCause.forEach(
                    (why, gap) -> {
                        omittedRecords += gap.records;
                        if (ranges.size() == MAX_RANGES) {
                            unlistedRecords += gap.records;
                        } else {
                            ranges.add(
                                    "%s of tenant '%s': %d records at offsets %s, because %s"
                                            .formatted(
                                                    partition.name(),
                                                    partition.topic().tenant().name(),
                                                    gap.records,
                                                    gap.offsets(),
                                                    why));
                        }
                    });
        }
    }
}
