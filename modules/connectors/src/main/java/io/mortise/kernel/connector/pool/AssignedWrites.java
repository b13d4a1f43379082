// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.pool;

import io.mortise.kernel.connector.AppendedOffsets;
import io.mortise.kernel.connector.SourceTopics;
import io.mortise.kernel.connector.TaskBackend;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Collects the batches of one {@link Assignment} on the active node, and commits them. Confined to
 * the stream's event loop.
 */
final class AssignedWrites {
    /** The limit for one write, and for all others together. */
    private static final long MAX_BYTES = Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 4);

    private record Batch(Partition partition, ByteBuf bytes, List<Message> retained) {}

    private static final class Write {
        final List<Batch> batches = new ArrayList<>();
        long bytes;
    }

    private final TaskGroup group;
    private final AtomicLong allBytes;
    private final Map<Long, Write> open = new HashMap<>();
    private final Map<Long, TaskBackend.Producer> producers = new HashMap<>();
    private final Map<Long, CompletableFuture<?>> committing = new ConcurrentHashMap<>();

    /** Creates the writes of an assignment, whose bytes are added to those of the whole pool. */
    AssignedWrites(TaskGroup group, AtomicLong allBytes) {
        this.group = group;
        this.allBytes = allBytes;
    }

    /** Keeps a batch, or throws a {@link RefusedException}. */
    void add(TaskMessage.AddBatch request, ByteBuf bytes) {
        Topic topic = group.services().topics().find(new TopicId(request.topic()));
        Partition partition = topic == null ? null : topic.partition(request.partition());
        if (partition == null) {
            throw new RefusedException(
                    Reason.NOT_READY, "a partition of the write is deleted or not open");
        }
        Write write = open.computeIfAbsent(request.write(), _ -> new Write());
        long size = bytes.readableBytes() * (request.retained().isEmpty() ? 1L : 2L);
        if (write.bytes + size > MAX_BYTES) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "a task on another node writes at most %d MB at once. Make its batches smaller"
                            .formatted(MAX_BYTES >> 20));
        }
        if (allBytes.get() > MAX_BYTES && allBytes.get() > write.bytes) {
            throw new RefusedException(
                    Reason.BUSY, "the active node holds too many writes of connectors");
        }
        write.bytes += size;
        allBytes.addAndGet(size);
        write.batches.add(
                new Batch(
                        partition,
                        bytes,
                        request.retained().stream().map(AssignedWrites::message).toList()));
    }

    private static Message message(TaskMessage.RetainedCopy copy) {
        return SourceTopics.retained(copy.address(), copy.payload(), copy.headers());
    }

    /** Appends the batches of a write on another thread, and returns their offsets. */
    CompletableFuture<List<AppendedOffsets.Range>> commit(TaskMessage.Commit request) {
        Write write = Objects.requireNonNullElseGet(open.remove(request.write()), Write::new);
        if (write.batches.size() != request.batches()) {
            allBytes.addAndGet(-write.bytes);
            throw new RefusedException(Reason.NOT_READY, "a batch of the write was refused");
        }
        TaskBackend.Producer producer =
                request.producer() == null
                        ? null
                        : producers.computeIfAbsent(
                                request.producer(), _ -> group.backend().producer(request.epoch()));
        CompletableFuture<List<AppendedOffsets.Range>> result =
                group.inBackground(() -> append(write, producer, request));
        committing.put(request.write(), result);
        return result.whenComplete(
                (_, _) -> {
                    allBytes.addAndGet(-write.bytes);
                    committing.remove(request.write());
                });
    }

    private List<AppendedOffsets.Range> append(
            Write write, TaskBackend.@Nullable Producer producer, TaskMessage.Commit request)
            throws InterruptedException {
        group.checkAuthor();
        try (TaskBackend.Appends appends =
                producer == null
                        ? group.backend().append(request.counted())
                        : producer.begin(
                                write.batches.stream().map(Batch::partition).distinct().toList())) {
            for (Batch batch : write.batches) {
                appends.add(batch.partition, batch.bytes, batch.retained);
            }
            return appends.finish(request.positions()).ranges();
        }
    }

    /** Completes when the commits that have begun are decided. */
    CompletableFuture<?> decided() {
        return CompletableFuture.allOf(committing.values().toArray(CompletableFuture<?>[]::new))
                .exceptionally(_ -> null);
    }

    void discard(long number) {
        Write write = open.remove(number);
        if (write != null) {
            allBytes.addAndGet(-write.bytes);
        }
    }

    void closeProducer(long number) {
        TaskBackend.Producer producer = producers.remove(number);
        if (producer != null) {
            var _ = decided().thenRun(producer::close);
        }
    }

    void close() {
        List.copyOf(open.keySet()).forEach(this::discard);
        List.copyOf(producers.keySet()).forEach(this::closeProducer);
    }
}
