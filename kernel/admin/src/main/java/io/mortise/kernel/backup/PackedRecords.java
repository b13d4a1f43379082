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

    /** Omitted records with one cause, between two offsets (inclusive). */
    private record Gap(long first, long last, long records) {
        Gap and(Gap later) {
            return new Gap(first, later.last, records + later.records);
        }
    }

    private final boolean forStore;
    private final Set<Integer> unreadableGroups = new HashSet<>();
    private final List<String> ranges = new ArrayList<>();
    private long omittedRecords;
    private long unlistedRecords;
    private long copiedBytes;

    /**
     * Prepares to omit the records of journal groups that cannot be read.
     *
     * @param forStore true to limit the packed bytes too
     */
    PackedRecords(boolean forStore) {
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
            return whyOmitted(batches, 0) == null ? join(offset, batches, maxBytes) : omit(batches);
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
            return forStore && copiedBytes >= MAX_STORE_BACKUP_BYTES
                    ? "their upload is behind"
                    : null;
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

        /** Returns empty batches for the leading stubs that are omitted. */
        private RetryingPartition.Read omit(ByteBuf batches) {
            ByteBuf empty = Unpooled.buffer();
            int count = 0;
            long next = 0;
            String why;
            for (int at = 0;
                    at < batches.writerIndex() && (why = whyOmitted(batches, at)) != null;
                    at += BatchFormat.sizeBytes(batches, at)) {
                BatchStub stub = BatchStub.read(batches, at);
                empty.writeBytes(stub.withoutRecords(batches, at));
                count++;
                next = BatchFormat.nextOffset(batches, at);
                gapsByCause.merge(
                        why,
                        new Gap(BatchFormat.baseOffset(batches, at), next - 1, stub.recordCount()),
                        Gap::and);
            }
            return new RetryingPartition.Read(empty.nioBuffer(), count, next);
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
                                    "%s of tenant '%s': %d records at offsets %d to %d, because %s"
                                            .formatted(
                                                    partition.name(),
                                                    partition.topic().tenant().name(),
                                                    gap.records,
                                                    gap.first,
                                                    gap.last,
                                                    why));
                        }
                    });
        }
    }
}
