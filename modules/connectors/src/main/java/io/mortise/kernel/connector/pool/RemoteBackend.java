// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.pool;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.connector.AppendedOffsets;
import io.mortise.kernel.connector.TaskBackend;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.position.Chunks;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Wire;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.RetentionHold;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.connector.Journal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** The backend on a node with the role {@code connectors}, for one {@link Assignment}. */
final class RemoteBackend implements TaskBackend {
    /** Leaves room on the stream for heartbeats and sessions. */
    private static final int MAX_UNANSWERED_BYTES = 2 << 20;

    private final NodeStream stream;
    private final long assignment;
    private final Topics topics;
    private final AtomicLong numbers = new AtomicLong();
    private final Map<String, Long> epochs = new ConcurrentHashMap<>();
    private final Set<Hold> holds = ConcurrentHashMap.newKeySet();

    RemoteBackend(NodeStream stream, long assignment, Topics topics) {
        this.stream = stream;
        this.assignment = assignment;
        this.topics = topics;
    }

    /** Sends a message that has no answer. */
    void send(TaskMessage message) {
        stream.send(TaskFrame.of(assignment, message));
    }

    private CompletableFuture<TaskFrame> call(TaskMessage message, ByteBuf data) {
        var answer = new CompletableFuture<TaskFrame>();
        stream.call(
                TaskFrame.of(assignment, message, data),
                (body, refusal) -> {
                    if (refusal == null) {
                        answer.complete(TaskFrame.read(body));
                    } else if (refusal.equals(NodeStream.BROKEN)) {
                        answer.completeExceptionally(
                                new RefusedException(Reason.NOT_READY, refusal.message()));
                    } else {
                        answer.completeExceptionally(refusal.asException());
                    }
                });
        return answer;
    }

    private CompletableFuture<TaskFrame> call(TaskMessage message) {
        return call(message, Unpooled.EMPTY_BUFFER);
    }

    private <T> T ask(TaskMessage message, Class<T> answer) throws InterruptedException {
        return TaskGroup.await(call(message)).value(answer);
    }

    private TaskFrame join(TaskMessage message, ByteBuf data) {
        return TaskGroup.unchecked(() -> TaskGroup.await(call(message, data)));
    }

    private static CompletionStage<Void> done(CompletionStage<TaskFrame> answer) {
        return answer.thenAccept(_ -> {});
    }

    @Override
    public long epoch(String name) throws InterruptedException {
        Long epoch = epochs.get(name);
        if (epoch == null) {
            epoch = ask(new TaskMessage.GetEpoch(name), Long.class);
            epochs.put(name, epoch);
        }
        return epoch;
    }

    @Override
    public String brokerId() throws InterruptedException {
        return ask(new TaskMessage.GetBrokerId(), String.class);
    }

    @Override
    public Map<String, String> read(String name) {
        return TaskGroup.unchecked(() -> texts(new TaskMessage.ReadPositions(name)));
    }

    @Override
    public Map<String, String> readSettled(long epoch) throws InterruptedException {
        return texts(new TaskMessage.ReadSettled(epoch));
    }

    @SuppressWarnings("unchecked") // The active node answers with a map of texts.
    private Map<String, String> texts(TaskMessage request) throws InterruptedException {
        return ask(request, Map.class);
    }

    @Override
    public CompletionStage<Void> write(
            String name, long epoch, Map<String, ? extends @Nullable String> changes) {
        return done(call(new TaskMessage.WritePositions(name, epoch, new HashMap<>(changes))));
    }

    @Override
    public Chunks chunks(long epoch) {
        send(new TaskMessage.OpenChunks(epoch));
        return new RemoteChunks();
    }

    @Override
    public Topic createTopic(TopicSpec spec, Creation creation) throws InterruptedException {
        TaskGroup.await(
                call(
                        new TaskMessage.CreateTopic(
                                spec.name(), spec.partitions(), spec.configs(), creation)));
        Topic created = topics.find(spec.tenant(), spec.name());
        if (created == null) {
            throw new RefusedException(
                    Reason.NOT_READY, "topic " + spec.name() + " has just been deleted");
        }
        return created;
    }

    @Override
    public Appends append(boolean counted) {
        return new RemoteAppends(null, 0, counted);
    }

    @Override
    public Producer producer(long epoch) {
        long number = numbers.incrementAndGet();
        return new Producer() {
            @Override
            public Appends begin(Collection<Partition> partitions) {
                return new RemoteAppends(number, epoch, true);
            }

            @Override
            public void close() {
                send(new TaskMessage.CloseProducer(number));
            }
        };
    }

    /** Internal topics have no mirrors, so the active node also reads. */
    @Override
    public Journal journal(TaskGroup group, String name) {
        return new Journal() {
            @Override
            public void append(byte[] entry) {
                var _ = join(new TaskMessage.AppendJournal(name), Unpooled.wrappedBuffer(entry));
            }

            @Override
            public void read(Consumer<byte[]> each) {
                long next = 0;
                while (next >= 0) {
                    TaskFrame page =
                            join(new TaskMessage.ReadJournal(name, next), Unpooled.EMPTY_BUFFER);
                    Wire.getRest(page.data(), Wire::getBytes).forEach(each);
                    next = page.value(Long.class);
                }
            }
        };
    }

    @Override
    public RetentionHold hold(Partition partition, long offset, RetentionHold.Holder holder) {
        var hold = new Hold(partition, offset, holder);
        holds.add(hold);
        return hold;
    }

    /** Tells the holders what has been deleted, and returns the holds for the active node. */
    List<TaskMessage.Held> checkHolds() {
        return holds.stream().map(Hold::check).toList();
    }

    @Override
    public void sync() {
        var _ = join(new TaskMessage.Sync(), Unpooled.EMPTY_BUFFER);
    }

    private final class Hold implements RetentionHold {
        private final Partition partition;
        private final RetentionHold.Holder holder;
        private volatile long offset;

        Hold(Partition partition, long offset, RetentionHold.Holder holder) {
            this.partition = partition;
            this.offset = offset;
            this.holder = holder;
        }

        TaskMessage.Held check() {
            long start = partition.logStartOffset();
            if (start > offset) {
                var _ = holder.leaves(partition, offset, start);
            }
            return new TaskMessage.Held(partition.topic().id().uuid(), partition.index(), offset);
        }

        @Override
        public void moveTo(long next) {
            offset = next;
        }

        @Override
        public void close() {
            holds.remove(this);
        }
    }

    private final class RemoteChunks implements Chunks {
        /** The writer reads each of its chunks back, which needs no request. */
        private final Map<Long, String> written = new ConcurrentHashMap<>();

        @Override
        public @Nullable String read(long number) {
            String own = written.remove(number);
            if (own != null) {
                return own;
            }
            TaskFrame answer = join(new TaskMessage.ReadChunk(number), Unpooled.EMPTY_BUFFER);
            return answer.value(Boolean.class) ? answer.data().toString(UTF_8) : null;
        }

        @Override
        public CompletionStage<Void> write(long number, String chunk) {
            written.put(number, chunk);
            return done(
                    call(
                            new TaskMessage.WriteChunk(number),
                            Unpooled.wrappedBuffer(chunk.getBytes(UTF_8))));
        }

        @Override
        public CompletionStage<Void> delete(long from, long to) {
            return done(call(new TaskMessage.DeleteChunks(from, to, false)));
        }

        @Override
        public CompletionStage<Void> retain(long from, long to) {
            return done(call(new TaskMessage.DeleteChunks(from, to, true)));
        }

        @Override
        public void close() {
            // The active node closes them before it opens the next ones.
        }
    }

    /** The active node collects the batches, so a node that hangs leaves no transaction open. */
    private final class RemoteAppends implements Appends {
        private final long number = numbers.incrementAndGet();
        private final @Nullable Long producer;
        private final long epoch;
        private final boolean counted;
        private final List<Partition> partitions = new ArrayList<>();
        private final List<CompletableFuture<TaskFrame>> unanswered = new ArrayList<>();
        private int unansweredBytes;
        private boolean finished;

        RemoteAppends(@Nullable Long producer, long epoch, boolean counted) {
            this.producer = producer;
            this.epoch = epoch;
            this.counted = counted;
        }

        @Override
        public void add(Partition to, ByteBuf batch, List<Message> retained)
                throws InterruptedException {
            if (unansweredBytes > MAX_UNANSWERED_BYTES) {
                awaitAnswers();
            }
            List<TaskMessage.RetainedCopy> copies = retained.stream().map(this::copy).toList();
            unanswered.add(
                    call(
                            new TaskMessage.AddBatch(
                                    number, to.topic().id().uuid(), to.index(), copies),
                            batch));
            unansweredBytes += batch.readableBytes();
            partitions.add(to);
        }

        private TaskMessage.RetainedCopy copy(Message message) {
            return new TaskMessage.RetainedCopy(
                    message.address().toString(),
                    ByteBufUtil.getBytes(message.payload()),
                    message.headers());
        }

        private void awaitAnswers() throws InterruptedException {
            for (CompletableFuture<TaskFrame> answer : unanswered) {
                TaskGroup.await(answer);
            }
            unanswered.clear();
            unansweredBytes = 0;
        }

        @Override
        public AppendedOffsets finish(Map<String, ? extends @Nullable String> positions)
                throws InterruptedException {
            finished = true;
            CompletableFuture<TaskFrame> committed =
                    call(
                            new TaskMessage.Commit(
                                    number,
                                    partitions.size(),
                                    producer,
                                    epoch,
                                    counted,
                                    new HashMap<>(positions)));
            awaitAnswers(); // The refusal of a batch names the cause.
            AppendedOffsets.Range[] ranges =
                    TaskGroup.await(committed).value(AppendedOffsets.Range[].class);
            var offsets = new AppendedOffsets();
            for (int i = 0; i < ranges.length; i++) {
                offsets.add(partitions.get(i), ranges[i].base(), ranges[i].end());
            }
            return offsets;
        }

        @Override
        public void close() {
            if (!finished && !partitions.isEmpty()) {
                send(new TaskMessage.Discard(number));
            }
        }
    }
}
