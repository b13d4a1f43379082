// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.record.BatchBuilder;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Writes the log of held messages under one leader epoch. It is the only writer, so a record's
 * offset is known when the record is added. Nothing is written after a failure. Confined to one
 * serial executor.
 */
final class HeldLog {
    /** The batch size limit. It is small because reading one message reads its whole batch. */
    private static final int FULL_BYTES = 32 * 1024;

    /** The minimum number of offsets by which the log start offset is advanced. */
    private static final int TRIMMED_AT_ONCE = 10_000;

    private final Partition partition;
    private final int epoch;
    private final Executor serialExecutor;
    private final Consumer<Refusal> onFailure;
    private final BatchBuilder builder = new BatchBuilder();

    /** Finished batches that have not been appended yet. */
    private final ArrayDeque<Batch> waiting = new ArrayDeque<>();

    private @Nullable Batch open;

    /** The cleared buffer of the last batch, kept for reuse. */
    private @Nullable ByteBuf spare;

    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private @Nullable Refusal failure;
    private long nextOffset;
    private long startOffset;
    private boolean full;

    private record Batch(ByteBuf bytes, CompletableFuture<Void> durable) {}

    /**
     * Creates a writer at the end of the log.
     *
     * @param onFailure called once, on the serial executor, when a write fails
     */
    HeldLog(Partition partition, int epoch, Executor lane, Consumer<Refusal> onFailure) {
        this.partition = partition;
        this.epoch = epoch;
        this.serialExecutor = lane;
        this.onFailure = onFailure;
        this.nextOffset = partition.logEndOffset();
        this.startOffset = partition.logStartOffset();
    }

    /** Returns the offset of the next record. */
    long nextOffset() {
        return nextOffset;
    }

    /**
     * Adds a record.
     *
     * @param value the value, or null for a tombstone
     */
    void add(long nowMillis, String key, @Nullable ByteBuf value) {
        if (open == null) {
            open = new Batch(spare == null ? Unpooled.buffer() : spare, new CompletableFuture<>());
            spare = null;
            last = open.durable;
            builder.begin(open.bytes);
            serialExecutor.execute(this::flush);
        }
        byte[] name = key.getBytes(UTF_8);
        builder.append(nowMillis, name, 0, name.length, value, Unpooled.EMPTY_BUFFER, 0);
        nextOffset++;
    }

    /**
     * Ends a group of records that is written atomically.
     *
     * @return a future that completes on the serial executor when all records added so far are
     *     durable
     */
    CompletableFuture<Void> commit() {
        if (open != null && builder.sizeBytes() >= FULL_BYTES) {
            flush();
        }
        return last;
    }

    /**
     * Advances the log start offset to {@code offset} once all added records are durable. This
     * saves compaction work when messages are held briefly. If it fails, compaction removes the
     * records.
     */
    void keepFrom(long offset) {
        if (offset - startOffset >= TRIMMED_AT_ONCE) {
            startOffset = offset;
            last.thenRun(() -> partition.advanceStart(offset, serialExecutor, _ -> {}));
        }
    }

    private void flush() {
        if (open != null) {
            builder.finish();
            waiting.add(open);
            open = null;
            submit();
        }
    }

    private void submit() {
        while (!waiting.isEmpty() && (!full || failure != null)) {
            Batch batch = waiting.element();
            Refusal refusal = failure != null ? failure : append(batch);
            if (refusal != null && refusal.reason() == Reason.BUSY) {
                full = true;
                partition.onCapacity(serialExecutor, this::resume);
                return;
            }
            waiting.remove();
            if (batch.bytes.capacity() <= 2 * FULL_BYTES) {
                spare = batch.bytes.clear();
            }
            if (refusal != null) {
                completed(batch.durable, refusal);
            }
        }
    }

    private @Nullable Refusal append(Batch batch) {
        CompletableFuture<Void> durable = batch.durable;
        return partition
                .append(
                        batch.bytes,
                        epoch,
                        Partition.Origin.BROKER,
                        AckLevel.DURABLE,
                        serialExecutor,
                        refusal -> completed(durable, refusal))
                .refusal();
    }

    private void resume() {
        full = false;
        submit();
    }

    private void completed(CompletableFuture<Void> durable, @Nullable Refusal refusal) {
        if (refusal != null && failure == null) {
            failure =
                    new Refusal(
                            Reason.STORAGE_UNAVAILABLE,
                            "held messages cannot be written: " + refusal.message());
            onFailure.accept(refusal);
            serialExecutor.execute(this::submit);
        }
        if (failure == null) {
            durable.complete(null);
        } else {
            durable.completeExceptionally(failure.asException());
        }
    }
}
