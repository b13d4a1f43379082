// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.lookup.PickingReader;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.backlog.Backlog;
import io.mortise.kernel.queue.backlog.ReadyQueues;
import io.mortise.kernel.queue.core.ReadyQueue;
import io.mortise.kernel.queue.executor.QueueExecutor;
import io.mortise.kernel.queue.reader.QueueReader;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.StoredMessage;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * One read of a queue's oldest ready message, which stays ready. Confined to the queue's executor.
 */
final class OldestMessage<T> implements PickingReader.Picker {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final CompletableFuture<Optional<T>> result = new CompletableFuture<>();
    private final QueueExecutor executor;
    private final long offset;
    private final Function<StoredMessage, T> mapper;
    private final PickingReader reader;

    private OldestMessage(
            QueueExecutor executor,
            Partition partition,
            long offset,
            Function<StoredMessage, T> mapper) {
        this.executor = executor;
        this.offset = offset;
        this.mapper = mapper;
        this.reader = new PickingReader(executor.delivery(), partition, this);
    }

    /** Implements {@link io.mortise.spi.queue.Queue#peek}. */
    static <T> CompletionStage<Optional<T>> read(
            QueueReader queue, Function<StoredMessage, T> mapper) {
        QueueExecutor executor = queue.state().executor();
        ReadyQueue oldest = null;
        Partition partition = null;
        for (Backlog backlog : queue.backlogs().busy()) {
            ReadyQueues lines = backlog.active().lines();
            for (int priority = lines.top(); priority >= 0; priority--) {
                ReadyQueue line = lines.of(priority);
                if (!line.isEmpty() && (oldest == null || line.isOlderThan(oldest))) {
                    oldest = line;
                    partition = executor.partition(backlog.key());
                }
            }
        }
        if (oldest == null || partition == null || partition.mayReadRemotely(oldest.first())) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        var read = new OldestMessage<>(executor, partition, oldest.first(), mapper);
        read.proceed();
        executor.later(() -> read.result.complete(Optional.empty()), TIMEOUT_NANOS);
        return read.result;
    }

    @Override
    public long wanted(long from) {
        return result.isDone() || from > offset ? -1 : offset;
    }

    /** The queue has already decided that the message is one of its own. */
    @Override
    public boolean wantsAborted() {
        return true;
    }

    @Override
    public boolean take(RecordView record) {
        try {
            result.complete(Optional.of(mapper.apply(record)));
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
        return true;
    }

    @Override
    public void gone(long from, long to) {
        if (from <= offset && offset < to) {
            result.complete(Optional.empty());
        }
    }

    @Override
    public void proceed() {
        executor.execute(this::step);
    }

    private void step() {
        executor.delivery().beginRun();
        boolean more = reader.step();
        executor.delivery().endRun();
        if (more && !result.isDone()) {
            proceed();
        }
    }
}
