// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import io.mortise.kernel.position.Transaction;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Remedy;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Placement;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Appends batches to the logs of this node. Confined to one thread. */
final class LocalAppends implements TaskBackend.Appends {
    private final @Nullable Transaction transaction;
    private final RetainedRecords retainedRecords;
    private final Consumer<AppendedOffsets> appended;
    private final List<CompletableFuture<@Nullable Refusal>> answers = new ArrayList<>();
    private final AppendedOffsets offsets = new AppendedOffsets();

    /**
     * Begins a write.
     *
     * @param transaction null if there is none
     * @param appended called once all batches are durable
     */
    LocalAppends(
            @Nullable Transaction transaction,
            RetainedRecords retainedRecords,
            Consumer<AppendedOffsets> appended) {
        this.transaction = transaction;
        this.retainedRecords = retainedRecords;
        this.appended = appended;
    }

    @Override
    public void add(Partition to, ByteBuf batch, List<Message> retained)
            throws InterruptedException {
        if (transaction != null) {
            BatchFormat.makeTransactional(
                    batch, batch.readerIndex(), transaction.producerId(), transaction.epoch());
        }
        var answer = new CompletableFuture<@Nullable Refusal>();
        Refusal refusal = place(to, batch, retained, answer);
        while (refusal != null && refusal.reason() == Reason.BUSY) {
            var room = new CompletableFuture<Void>();
            to.onCapacity(Runnable::run, () -> room.complete(null));
            TaskGroup.await(room);
            refusal = place(to, batch, retained, answer);
        }
        if (refusal != null) {
            throw refused(refusal);
        }
        answers.add(answer);
    }

    private @Nullable Refusal place(
            Partition to,
            ByteBuf batch,
            List<Message> retained,
            CompletableFuture<@Nullable Refusal> answer) {
        var placement = new Placement();
        Supplier<Placement> append =
                () -> {
                    to.append(
                            batch,
                            -1,
                            Partition.Origin.BROKER,
                            AckLevel.DURABLE,
                            Runnable::run,
                            answer::complete,
                            placement);
                    return placement;
                };
        if (retained.isEmpty()) {
            var _ = append.get();
        } else {
            answers.addAll(retainedRecords.append(to, retained, append));
        }
        if (placement.refusal() == null) {
            offsets.add(to, placement.baseOffset(), placement.endOffset());
        }
        return placement.refusal();
    }

    @Override
    public AppendedOffsets finish(Map<String, ? extends @Nullable String> positions)
            throws InterruptedException {
        for (CompletableFuture<@Nullable Refusal> answer : answers) {
            Refusal refusal = TaskGroup.await(answer);
            if (refusal != null) {
                throw refused(refusal);
            }
        }
        appended.accept(offsets);
        if (transaction != null) {
            TaskGroup.await(transaction.commit(positions));
        }
        return offsets;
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
        if (transaction != null) {
            transaction.abort(); // No effect after a commit.
        }
    }
}
