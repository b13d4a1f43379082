// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.backup;

import io.mortise.kernel.record.UnwatchedReads;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Remedy;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reads a partition, and retries while it is temporarily unavailable. Not thread-safe; blocks. */
final class RetryingPartition {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int MAX_PAUSES = 200;
    private static final int FEW_PAUSES = 2;

    private final BrokerTopic topic;
    private final int index;
    private final Scheduler scheduler;
    private final FrameBuffer buffer;
    private int pauses;

    /**
     * The batches of one read.
     *
     * @param bytes valid until the next read
     * @param nextOffset the offset at which to continue
     */
    record Read(ByteBuffer bytes, int batches, long nextOffset) {}

    RetryingPartition(BrokerTopic topic, int index, Scheduler scheduler, FrameBuffer buffer) {
        this.topic = topic;
        this.index = index;
        this.scheduler = scheduler;
        this.buffer = buffer;
    }

    BrokerTopic topic() {
        return topic;
    }

    /** Returns the partition, waiting until this node leads it. */
    Partition led() {
        Partition partition = topic.partition(index);
        while (partition == null) {
            pause(
                    new Refusal(
                            Reason.STORAGE_UNAVAILABLE,
                            name() + " is not served by this node now, so it cannot be copied"),
                    MAX_PAUSES);
            partition = topic.partition(index);
        }
        return partition;
    }

    /**
     * Returns complete batches below {@code end}, starting with the one that contains {@code
     * offset}. Returns null if the log now starts after that offset.
     */
    @Nullable Read read(long offset, long end, int maxBytes) throws IOException {
        return read(offset, end, maxBytes, false, MAX_PAUSES);
    }

    /** Like {@link #read}, for batches that the caller can do without. */
    @Nullable Read readWithFewRetries(long offset, long end, int maxBytes) throws IOException {
        return read(offset, end, maxBytes, false, pauses + FEW_PAUSES);
    }

    /** Like {@link #read}, but leaves stubs as they are. */
    @Nullable Read readStored(long offset, long end, int maxBytes) throws IOException {
        return read(offset, end, maxBytes, true, MAX_PAUSES);
    }

    private @Nullable Read read(long offset, long end, int maxBytes, boolean stored, int maxPauses)
            throws IOException {
        while (true) {
            var answer = new CompletableFuture<FetchedBatches>();
            Partition.ReadCallback callback =
                    (batches, refusal) -> {
                        if (batches == null || refusal != null) {
                            answer.completeExceptionally(
                                    new RefusedException(refusal == null ? unknown() : refusal));
                        } else {
                            answer.complete(batches);
                        }
                    };
            Partition log = led();
            if (stored && log instanceof UnwatchedReads reads) {
                reads.peekStored(offset, maxBytes, Visibility.COMMITTED, Runnable::run, callback);
            } else {
                UnwatchedReads.read(
                        log, offset, maxBytes, Visibility.COMMITTED, Runnable::run, callback);
            }
            try (FetchedBatches batches = answer.join()) {
                if (batches.sizeInBytes() > 0) {
                    return within(offset, end, batches);
                }
                pause(
                        new Refusal(
                                Reason.BUSY,
                                name() + ": no data could be read at offset " + offset),
                        maxPauses);
            } catch (java.util.concurrent.CompletionException failed) {
                if (!(failed.getCause() instanceof RefusedException refused)) {
                    throw failed;
                }
                if (refused.refusal().reason() == Reason.OFFSET_OUT_OF_RANGE) {
                    return null;
                }
                pause(refused.refusal(), maxPauses);
            }
        }
    }

    private static Refusal unknown() {
        return new Refusal(Reason.INTERNAL_ERROR, "the read returned neither batches nor an error");
    }

    private Read within(long offset, long end, FetchedBatches batches) throws IOException {
        ByteBuffer bytes = buffer.borrow(batches.sizeInBytes());
        for (FetchedBatches.Part part : batches.parts()) {
            load(part, bytes);
        }
        bytes.flip();
        // A replica's filler for a gap may begin within the batches that came from the object
        // store.
        if (BatchHeader.baseOffset(bytes, 0) < offset && BatchHeader.recordCount(bytes, 0) == 0) {
            bytes = bytes.position(BatchHeader.sizeInBytes(bytes, 0)).slice();
        }
        int at = 0;
        int count = 0;
        while (at < bytes.limit() && BatchHeader.baseOffset(bytes, at) < end) {
            at += BatchHeader.sizeInBytes(bytes, at);
            count++;
        }
        long next = at < bytes.limit() ? end : batches.nextOffset();
        return new Read(bytes.limit(at), count, next);
    }

    private static void load(FetchedBatches.Part part, ByteBuffer out) throws IOException {
        switch (part) {
            case FetchedBatches.Memory memory -> out.put(memory.bytes().nioBuffer());
            case FetchedBatches.Region region -> {
                ByteBuffer target = out.slice(out.position(), region.length());
                while (target.hasRemaining()) {
                    long position = region.position() + target.position();
                    if (region.file().read(target, position) < 0) {
                        throw new IOException(region.file().path() + " ends early");
                    }
                }
                out.position(out.position() + region.length());
            }
        }
    }

    private void pause(Refusal why, int maxPauses) {
        boolean passes = why.remedy() == Remedy.RETRY_LATER || why.remedy() == Remedy.GO_ELSEWHERE;
        if (!passes || pauses++ >= maxPauses) {
            throw new RefusedException(why);
        }
        var over = new CompletableFuture<Boolean>();
        try (var _ = scheduler.schedule(() -> over.complete(true), PAUSE_NANOS)) {
            over.join();
        }
    }

    String name() {
        return "topic '" + topic.name() + "' partition " + index;
    }
}
