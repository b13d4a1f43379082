// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.pool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.kernel.connector.ConnectorJournal;
import io.mortise.kernel.connector.ConnectorStatus.TaskStatus;
import io.mortise.kernel.connector.TaskBackend;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.position.Chunks;
import io.mortise.kernel.stream.Wire;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.RetentionHold;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The tasks of one generation on one node of the pool, as the active node sees them. It executes
 * their requests with the generation's backend. Once it is closed they are refused, so only the
 * current generation can obtain an epoch. Confined to the stream's event loop unless noted.
 */
final class Assignment {
    private static final TaskFrame DONE = TaskFrame.answer(true);

    private final long id;
    private final PoolNode node;
    private final TaskGroup group;
    private final TaskBackend backend;
    private final AssignedWrites writes;
    private final Map<Partition, Kept> holds = new HashMap<>();
    private @Nullable Chunks chunks;
    private volatile TaskMessage.Report report;

    private record Kept(RetentionHold hold, long offset) {}

    Assignment(long id, PoolNode node, TaskGroup group, List<Integer> tasks, AtomicLong allBytes) {
        this.id = id;
        this.node = node;
        this.group = group;
        this.backend = group.backend();
        this.writes = new AssignedWrites(group, allBytes);
        List<TaskStatus> starting =
                tasks.stream().map(it -> TaskStatus.starting(it, node.id())).toList();
        this.report = new TaskMessage.Report(starting, List.of(), false, List.of());
    }

    long id() {
        return id;
    }

    TaskGroup group() {
        return group;
    }

    /** Thread-safe. */
    TaskMessage.Report report() {
        return report;
    }

    /** Thread-safe. */
    Stream<TaskStatus> status() {
        return report.tasks().stream().map(it -> it.on(node.id()));
    }

    /** Sends a command to the node. Thread-safe. */
    CompletableFuture<?> call(TaskMessage command) {
        return node.call(id, command);
    }

    /** Refuses all further requests. Thread-safe. */
    void end() {
        node.release(this);
    }

    /** Executes a request. It may throw or return a {@link RefusedException}. */
    CompletionStage<TaskFrame> handle(TaskMessage request, ByteBuf data) {
        return switch (request) {
            case TaskMessage.Report it -> now(() -> accept(it));
            case TaskMessage.Renew _ -> now(group::divideAnew);
            case TaskMessage.Sync _ -> synced(group.inBackground(this::checkAuthor));
            case TaskMessage.GetEpoch it ->
                    synced(group.inBackground(() -> backend.epoch(it.name())));
            case TaskMessage.GetBrokerId _ -> synced(group.inBackground(backend::brokerId));
            case TaskMessage.ReadPositions it ->
                    synced(group.inBackground(() -> backend.read(it.name())));
            case TaskMessage.ReadSettled it -> synced(readSettled(it.epoch()));
            case TaskMessage.WritePositions it ->
                    done(backend.write(it.name(), it.epoch(), it.changes()));
            case TaskMessage.OpenChunks it -> now(() -> openChunks(it.epoch()));
            case TaskMessage.ReadChunk it -> completedFuture(readChunk(it.number()));
            case TaskMessage.WriteChunk it -> writeChunk(it.number(), data.toString(UTF_8));
            case TaskMessage.DeleteChunks(long from, long to, boolean outside) ->
                    done(outside ? chunks().retain(from, to) : chunks().delete(from, to));
            case TaskMessage.CreateTopic it -> synced(group.inBackground(() -> create(it)));
            case TaskMessage.AddBatch it -> now(() -> writes.add(it, data));
            case TaskMessage.Commit it -> writes.commit(it).thenApply(TaskFrame::answer);
            case TaskMessage.AppendJournal it -> group.inBackground(() -> append(it.name(), data));
            case TaskMessage.ReadJournal it -> group.inBackground(() -> readJournal(it));
            case TaskMessage.Discard it -> now(() -> writes.discard(it.write()));
            case TaskMessage.CloseProducer it -> now(() -> writes.closeProducer(it.producer()));
            default -> throw new IllegalArgumentException("not a request of a task: " + request);
        };
    }

    private static CompletionStage<TaskFrame> now(Runnable action) {
        action.run();
        return completedFuture(DONE);
    }

    private static CompletionStage<TaskFrame> done(CompletionStage<?> action) {
        return action.thenApply(_ -> DONE);
    }

    /** Sends the metadata and the offsets ahead of the answer. */
    private CompletionStage<TaskFrame> synced(CompletionStage<?> result) {
        return result.thenApply(TaskFrame::answer).thenCompose(node::afterFlush);
    }

    /** A task that was interrupted may have left a commit in progress. */
    private CompletionStage<?> readSettled(long epoch) {
        return writes.decided()
                .thenCompose(_ -> group.inBackground(() -> backend.readSettled(epoch)));
    }

    private boolean checkAuthor() {
        group.checkAuthor();
        return true;
    }

    private boolean create(TaskMessage.CreateTopic it) throws InterruptedException {
        group.checkAuthor();
        TenantId tenant = group.definition().tenant();
        var spec = new TopicSpec(tenant, it.name(), it.partitions(), it.configs(), false);
        var _ = backend.createTopic(spec, it.creation());
        return true;
    }

    private TaskFrame append(String journal, ByteBuf entry) {
        ConnectorJournal.open(group, journal).append(ByteBufUtil.getBytes(entry));
        return DONE;
    }

    private TaskFrame readJournal(TaskMessage.ReadJournal request) {
        ByteBuf entries = Unpooled.buffer();
        long next =
                ConnectorJournal.open(group, request.name())
                        .readPage(request.offset(), it -> Wire.putBytes(entries, it));
        return TaskFrame.of(0, next, entries);
    }

    private void openChunks(long epoch) {
        closeChunks();
        chunks = backend.chunks(epoch);
    }

    private Chunks chunks() {
        return requireNonNull(chunks);
    }

    private TaskFrame readChunk(long number) {
        String chunk = chunks().read(number);
        return chunk == null
                ? TaskFrame.answer(false)
                : TaskFrame.of(0, true, Unpooled.wrappedBuffer(chunk.getBytes(UTF_8)));
    }

    private CompletionStage<TaskFrame> writeChunk(long number, String chunk) {
        group.services().memory().requireRoomToStore();
        return done(chunks().write(number, chunk));
    }

    private void closeChunks() {
        if (chunks != null) {
            chunks.close();
        }
    }

    private void accept(TaskMessage.Report received) {
        report = received;
        Map<Partition, Long> wanted = new HashMap<>();
        for (TaskMessage.Held held : received.holds()) {
            Topic topic = group.services().topics().find(new TopicId(held.topic()));
            Partition partition = topic == null ? null : topic.partition(held.partition());
            if (partition != null) {
                wanted.merge(partition, held.offset(), Math::min);
            }
        }
        wanted.forEach(this::hold);
        for (Partition partition : List.copyOf(holds.keySet())) {
            if (!wanted.containsKey(partition)) {
                requireNonNull(holds.remove(partition)).hold.close();
            }
        }
    }

    private void hold(Partition partition, long offset) {
        Kept old = holds.get(partition);
        if (old != null && offset >= old.offset) {
            old.hold.moveTo(offset);
            holds.put(partition, new Kept(old.hold, offset));
            return;
        }
        // The task's node reports what is deleted.
        RetentionHold hold = backend.hold(partition, offset, (_, _, _) -> completedFuture(null));
        holds.put(partition, new Kept(hold, offset));
        if (old != null) {
            old.hold.close();
        }
    }

    void close() {
        writes.close();
        closeChunks();
        holds.values().forEach(it -> it.hold.close());
    }
}
