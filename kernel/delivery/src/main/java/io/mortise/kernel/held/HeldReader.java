// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.read.LogCursor;
import io.mortise.kernel.held.HeldRecords.Stored;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Reads held messages by id, reading each batch of the log once. Confined to one serial executor.
 */
final class HeldReader implements LogCursor.Reader {
    private final LogCursor cursor;
    private final Executor serialExecutor;
    private final TreeSet<Long> wanted;
    private final Map<Long, Stored> found = new HashMap<>();
    private final CompletableFuture<Map<Long, Stored>> answer = new CompletableFuture<>();

    private HeldReader(Partition log, Executor lane, Scheduler scheduler, Collection<Long> ids) {
        var turn = new LoopTurn(lane, UnpooledByteBufAllocator.DEFAULT);
        this.cursor = new LogCursor(turn, scheduler, log, Partition.Visibility.SEQUENCED, this);
        this.serialExecutor = lane;
        this.wanted = new TreeSet<>(ids);
    }

    /**
     * Reads messages by id. The future completes on the serial executor, and omits messages that
     * are damaged or deleted.
     */
    static CompletableFuture<Map<Long, Stored>> read(
            Partition log, Executor lane, Scheduler scheduler, Collection<Long> ids) {
        var reader = new HeldReader(log, lane, scheduler, ids);
        reader.resume();
        return reader.answer;
    }

    @Override
    public void resume() {
        while (!wanted.isEmpty()) {
            FetchedBatches cached = cursor.read(wanted.first(), 1);
            if (cached == null) {
                return;
            }
            take(cached);
        }
        answer.complete(found);
    }

    @Override
    public void loaded(FetchedBatches batches) {
        take(batches);
        serialExecutor.execute(this::resume);
    }

    private void take(FetchedBatches batches) {
        long asked = wanted.first();
        try (batches) {
            for (FetchedBatches.Part part : batches.parts()) {
                ByteBuf bytes = ((FetchedBatches.Memory) part).bytes();
                for (int at = bytes.readerIndex();
                        at < bytes.writerIndex();
                        at += BatchFormat.sizeBytes(bytes, at)) {
                    take(bytes, at);
                }
            }
        }
        wanted.remove(asked);
    }

    private void take(ByteBuf bytes, int at) {
        var records = new RecordCursor();
        records.reset(bytes, at);
        while (records.next()) {
            if (wanted.remove(records.offset())) {
                ByteBuf value = bytes.slice(records.valueIndex(), records.valueLength());
                found.put(records.offset(), HeldRecords.stored(value));
            }
        }
    }

    @Override
    public void lost(long from, long to) {
        wanted.headSet(to).clear();
    }

    @Override
    public boolean onReadFailure(Refusal refusal) {
        boolean damaged = refusal.reason() == Reason.CORRUPT;
        if (damaged) {
            wanted.removeFirst();
            serialExecutor.execute(this::resume);
        } else {
            answer.completeExceptionally(refusal.asException());
        }
        return true;
    }
}
