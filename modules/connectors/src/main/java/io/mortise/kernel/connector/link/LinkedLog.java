// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.ConnectorStatus.PartitionLag;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.partition.LinkedPartition;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.LinkTask.Cursor;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * One partition that a link writes. Confined to the task's thread, except for {@link #lag}.
 * Failures are {@link RefusedException}s.
 */
final class LinkedLog {
    private final LinkedPartition partition;
    private final String owner;
    private final List<CompletableFuture<@Nullable Refusal>> pending = new ArrayList<>();
    private LinkCheckpoint checkpoint;
    private boolean checkpointStored;

    /** The offset after the last append. */
    private long end;

    private volatile long remoteEnd;

    /**
     * Resumes a partition at its end.
     *
     * @param checkpointStored false if nothing has been stored for the partition yet
     */
    LinkedLog(
            LinkedPartition partition,
            String owner,
            long end,
            long remoteEnd,
            LinkCheckpoint checkpoint,
            boolean checkpointStored) {
        this.partition = partition;
        this.owner = owner;
        this.end = end;
        this.remoteEnd = remoteEnd;
        this.checkpoint = checkpoint;
        this.checkpointStored = checkpointStored;
    }

    String key() {
        return LinkCheckpoint.key(partition.topic().name(), partition.index());
    }

    String topic() {
        return partition.topic().name();
    }

    long end() {
        return end;
    }

    /** Returns true if the source has records from an offset that the copy has deleted. */
    boolean hasDeletedFrom(long offset) {
        return Math.max(offset, partition.sourceStart()) < partition.logStartOffset();
    }

    /** Returns true if the source's topic had an id when this copy began. */
    boolean hasSourceId() {
        return !checkpoint.remoteId().equals(LinkCheckpoint.UNKNOWN_ID);
    }

    /** Returns the last record, which gaps may follow, or null if there is none. */
    @Nullable SinkRecord lastRecord(Scheduler scheduler) throws IOException, RetriableException {
        SinkRecord last = null;
        long to = partition.highWatermark();
        for (long width = 1; last == null && to > partition.logStartOffset(); width *= 4) {
            long from = Math.max(to - width, partition.logStartOffset());
            var records = new LocalRecords(partition, scheduler, from);
            for (SinkRecord next = records.next(to); next != null; next = records.next(to)) {
                last = next;
            }
            to = from;
        }
        return last;
    }

    Cursor cursor() {
        return new Cursor(partition.topic().name(), partition.index(), end, checkpoint.text());
    }

    /** Sets the task's checkpoint, and adds it to {@code changes} if it must be stored. */
    void setCheckpoint(String text, Map<String, String> changes) {
        if (!checkpointStored || !text.equals(checkpoint.text())) {
            checkpoint = checkpoint.withText(text);
            checkpointStored = true;
            changes.put(key(), checkpoint.stored());
        }
    }

    /**
     * Adds to {@code changes} that the source has deleted the offsets from the end up to another.
     */
    void noteMissed(long to, Map<String, String> changes) {
        if (to > end && !isUnused()) {
            changes.put(
                    MissedRange.key(partition.topic().name(), partition.index()),
                    new MissedRange(end, to).stored(checkpoint.localId()));
        }
    }

    /** Returns true if no record has been copied, although offsets may have been skipped. */
    boolean isUnused() {
        return checkpoint.text().isEmpty() && partition.maxTimestampMillis() < 0;
    }

    void setRemoteEnd(long offset) {
        remoteEnd = Math.max(remoteEnd, offset);
    }

    PartitionLag lag(@Nullable Long staleSeconds) {
        long position = partition.highWatermark();
        return new PartitionLag(
                partition.topic().name(),
                partition.index(),
                position,
                Math.max(0, remoteEnd - position),
                staleSeconds);
    }

    /** Appends records and gaps up to the offset {@code to}, and waits under backpressure. */
    void append(long to, List<SourceRecord> records, long[] offsets, LinkBatches batches)
            throws InterruptedException {
        batches.encode(end, to, records, offsets, this::append);
        end = to;
    }

    private void append(ByteBuf batch, long baseOffset) throws InterruptedException {
        var answer = new CompletableFuture<@Nullable Refusal>();
        Refusal refusal = partition.appendCopy(batch, owner, baseOffset, answer::complete);
        while (refusal != null && refusal.reason() == Reason.BUSY) {
            var room = new CompletableFuture<Void>();
            partition.onCapacity(Runnable::run, () -> room.complete(null));
            TaskGroup.await(room);
            refusal = partition.appendCopy(batch, owner, baseOffset, answer::complete);
        }
        check(refusal);
        pending.add(answer);
    }

    /** Waits until all appends are durable. */
    void awaitDurable() throws InterruptedException {
        for (CompletableFuture<@Nullable Refusal> answer : pending) {
            check(TaskGroup.await(answer));
        }
        pending.clear();
    }

    /** Deletes the durable offsets below the given one. */
    void advanceStart(long offset) throws InterruptedException {
        long start = Math.min(offset, partition.highWatermark());
        if (start > partition.logStartOffset()) {
            var answer = new CompletableFuture<@Nullable Refusal>();
            partition.advanceStart(start, Runnable::run, answer::complete);
            Refusal refusal = TaskGroup.await(answer);
            // A cluster writes a batch after committing it. The next refresh repeats the call.
            if (refusal != null && refusal.reason() != Reason.BUSY) {
                check(refusal);
            }
        }
    }

    /** Every refusal is retriable, because the task resumes at the end of the log. */
    private static void check(@Nullable Refusal refusal) {
        if (refusal != null) {
            throw new RefusedException(Reason.NOT_READY, refusal.message());
        }
    }
}
