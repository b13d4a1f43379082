// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.position.Transaction;
import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.HeaderEncoder;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Remedy;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Appends a source's records in batches, preserving their order within each partition. Headers are
 * treated as plain data regardless of their names, except in retained records, which have batches
 * of their own. Confined to the task's thread, which blocks under backpressure.
 */
final class SourceAppends implements AutoCloseable {
    private static final int FULL_BYTES = 256 * 1024;

    private final @Nullable Transaction transaction;
    private final long nowMillis;
    private final Map<Partition, Open> open = new LinkedHashMap<>();
    private final List<CompletableFuture<@Nullable Refusal>> answers = new ArrayList<>();
    private final ByteBuf headers = Unpooled.buffer();
    private final AppendedOffsets offsets = new AppendedOffsets();

    /** A batch that is being built. */
    private static final class Open {
        final ByteBuf bytes = PooledByteBufAllocator.DEFAULT.directBuffer(FULL_BYTES / 16);
        final BatchBuilder builder = new BatchBuilder();

        /** All records of the batch if it has a {@link #store}, and otherwise empty. */
        final List<Message> retained = new ArrayList<>(0);

        @Nullable RetainedRecords store;
    }

    /**
     * Creates an appender.
     *
     * @param transaction the transaction of the records, or null if there is none
     */
    SourceAppends(@Nullable Transaction transaction, long nowMillis) {
        this.transaction = transaction;
        this.nowMillis = nowMillis;
    }

    void add(Partition to, SourceRecord record) throws InterruptedException {
        add(to, record, false);
    }

    /** Adds a record that is also a retained message. There must be no transaction. */
    void addRetained(Partition to, SourceRecord record, Message message, RetainedRecords store)
            throws InterruptedException {
        Open batch = add(to, record, true);
        batch.retained.add(message);
        batch.store = store;
    }

    private Open add(Partition to, SourceRecord record, boolean retained)
            throws InterruptedException {
        headers.clear();
        if (retained) {
            HeaderEncoder.write(headers, HeaderNames.RETAINED, new byte[0]);
        }
        for (Header header : record.headers()) {
            HeaderEncoder.write(headers, header.name(), NullHeaders.valueOf(header));
        }
        byte[] key = record.key();
        byte[] value = record.value();
        int most =
                BatchBuilder.maxRecordBytes(
                        key == null ? 0 : key.length,
                        value == null ? 0 : value.length,
                        headers.readableBytes());
        Open batch = open.get(to);
        if (batch != null
                && (batch.builder.sizeBytes() + most > FULL_BYTES
                        || (batch.store != null) != retained)) {
            append(to, batch);
            batch = null;
        }
        if (batch == null) {
            batch = new Open();
            batch.builder.begin(
                    batch.bytes,
                    retained
                            ? BatchFormat.BROKER_BUILT
                            : transaction == null ? 0 : BatchFormat.TRANSACTIONAL);
            open.put(to, batch);
        }
        batch.builder.append(
                record.timestampMillis() < 0 ? nowMillis : record.timestampMillis(),
                key == null ? null : Unpooled.wrappedBuffer(key),
                value == null ? null : Unpooled.wrappedBuffer(value),
                headers,
                record.headers().size() + (retained ? 1 : 0));
        return batch;
    }

    /** Appends the open batches and blocks until all records meet their topics' durability. */
    AppendedOffsets finish() throws InterruptedException {
        for (Partition to : List.copyOf(open.keySet())) {
            append(to, open.get(to));
        }
        for (CompletableFuture<@Nullable Refusal> answer : answers) {
            Refusal refusal = TaskGroup.await(answer);
            if (refusal != null) {
                throw refused(refusal);
            }
        }
        return offsets;
    }

    private void append(Partition to, Open batch) throws InterruptedException {
        if (transaction == null) {
            batch.builder.finish();
        } else {
            batch.builder.finish(transaction.producerId(), transaction.epoch());
        }
        var answer = new CompletableFuture<@Nullable Refusal>();
        Refusal refusal = place(to, batch, answer);
        while (refusal != null && refusal.reason() == Reason.BUSY) {
            var room = new CompletableFuture<Void>();
            to.onCapacity(Runnable::run, () -> room.complete(null));
            TaskGroup.await(room);
            refusal = place(to, batch, answer);
        }
        if (refusal != null) {
            throw refused(refusal);
        }
        open.remove(to);
        batch.bytes.release();
        answers.add(answer);
    }

    private @Nullable Refusal place(
            Partition to, Open batch, CompletableFuture<@Nullable Refusal> answer) {
        var placement = new Placement();
        Supplier<Placement> append =
                () -> {
                    to.append(
                            batch.bytes,
                            -1,
                            Partition.Origin.BROKER,
                            AckLevel.DURABLE,
                            Runnable::run,
                            answer::complete,
                            placement);
                    return placement;
                };
        if (batch.store == null) {
            var _ = append.get();
        } else {
            answers.addAll(batch.store.append(to, batch.retained, nowMillis, append));
        }
        if (placement.refusal() == null) {
            offsets.add(to, placement.baseOffset(), placement.endOffset());
        }
        return placement.refusal();
    }

    /**
     * Converts a refusal to an exception. A fenced or ended transaction and a leadership change are
     * made retriable, because the records did not cause them.
     */
    private static RefusedException refused(Refusal refusal) {
        boolean ended =
                refusal.reason() == Reason.FENCED_PRODUCER
                        || refusal.reason() == Reason.INVALID_TRANSACTION;
        return ended || refusal.remedy() == Remedy.GO_ELSEWHERE
                ? new RefusedException(Reason.NOT_READY, refusal.message())
                : refusal.asException();
    }

    @Override
    public void close() {
        open.values().forEach(batch -> batch.bytes.release());
        open.clear();
    }
}
