// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.mirror;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.append.PartitionOrder;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.read.LogReader;
import io.mortise.kernel.link.NodeStream;
import io.mortise.kernel.link.Op;
import io.mortise.kernel.link.Wire;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.EpochEnd;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Supplies one broker node with the offsets of all partitions that change, and with the batches
 * that it reads. Nothing uncommitted is sent. Confined to the stream's event loop unless a method
 * states otherwise.
 */
public final class MirrorSource {
    private static final int MAX_PUSH_BYTES = 2 << 20;

    /** Older epochs are reported as unknown. */
    private static final int MAX_EPOCHS = 256;

    private record Barrier(long stamp, Runnable task) {}

    private final DeliveryServices services;
    private final NodeStream stream;
    private final LoopTurn turn;
    private final Runnable sendMetadata;
    private final Set<Topic> changedTopics = ConcurrentHashMap.newKeySet();
    private final Queue<Tracked> activated = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicBoolean topicsChanged = new AtomicBoolean();
    private final Map<PartitionKey, Tracked> tracked = new HashMap<>();

    /** The partitions that have changed or have uncommitted batches. */
    private final Set<Tracked> active = new LinkedHashSet<>();

    private final Queue<Barrier> barriers = new ArrayDeque<>();

    /**
     * Serves a stream until it closes.
     *
     * @param sendMetadata sends the changes of the metadata that this node has applied
     */
    public MirrorSource(DeliveryServices services, NodeStream stream, Runnable sendMetadata) {
        this.services = services;
        this.stream = stream;
        this.turn = new LoopTurn(stream.loop(), services.buffers());
        this.sendMetadata = sendMetadata;
        Registration following =
                services.topics()
                        .onChange(
                                Runnable::run,
                                new Topics.TopicListener() {
                                    @Override
                                    public void changed(Topic topic) {
                                        changedTopics.add(topic);
                                        topicsChanged.set(true);
                                        schedule();
                                    }

                                    @Override
                                    public void deleted(Topic topic) {
                                        changed(topic);
                                    }
                                });
        stream.onClose(
                () -> {
                    following.close();
                    tracked.values().forEach(Tracked::close);
                });
        stream.on(
                Op.SYNC,
                (_, reply) -> {
                    flush();
                    reply.complete(null);
                });
        stream.on(Op.UNWATCH, (body, _) -> watch(PartitionKey.read(body), false));
        new MirrorReads(services, this, turn).serve(stream);
    }

    /** Requests a {@link #flush}. A slow node gets fewer, and so skips states. Thread-safe. */
    public void schedule() {
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            turn.execute(this::flushScheduled);
        }
    }

    private void flushScheduled() {
        if (stream.isCongested()) {
            stream.afterCongestion(this::flushScheduled);
        } else {
            scheduled.set(false);
            flush();
        }
    }

    /**
     * Runs a task once the node has been sent the outcome of all messages that have a stamp now.
     */
    public void afterCommit(Runnable task) {
        barriers.add(new Barrier(services.order().issued(), task));
        schedule();
    }

    /** Sends the current metadata and offsets, which therefore precede whatever is sent next. */
    public void flush() {
        if (stream.isClosed()) {
            return;
        }
        trackChangedTopics(); // Most of the work is done before the pause.
        long issued = services.order().pause(this::sample);
        sendMetadata.run();
        ByteBuf frame = Wire.body().writeLong(issued);
        long firstPending = PartitionOrder.NOTHING_PENDING;
        for (Tracked partition : active) {
            partition.writeIfChanged(frame);
            firstPending = Math.min(firstPending, partition.sampled.firstPending());
        }
        active.removeIf(Tracked::isSettled);
        if (frame.readableBytes() > Long.BYTES) {
            stream.send(Op.OFFSETS, frame);
        }
        while (!barriers.isEmpty() && barriers.element().stamp < firstPending) {
            turn.execute(barriers.remove().task);
        }
    }

    /** Like {@link #flush()}, even if the log has yet to notify its listeners. */
    void flush(Partition log) {
        Tracked partition = tracked.get(PartitionKey.of(log));
        if (partition != null) {
            partition.activate();
        }
        flush();
    }

    /** Sets whether a partition's new batches are sent with its offsets. */
    void watch(PartitionKey key, boolean watched) {
        Tracked partition = tracked.get(key);
        if (partition != null) {
            partition.watched = watched;
        }
    }

    private void sample() {
        trackChangedTopics();
        for (Tracked next = activated.poll(); next != null; next = activated.poll()) {
            if (!next.closed) {
                active.add(next);
            }
        }
        for (Tracked partition : active) {
            partition.queued.set(false);
            partition.sampled = LogBounds.of(partition.log, partition.stamps);
        }
    }

    private void trackChangedTopics() {
        if (!topicsChanged.getAndSet(false)) {
            return;
        }
        for (Topic topic : List.copyOf(changedTopics)) {
            changedTopics.remove(topic);
            boolean exists = services.topics().find(topic.id()) != null;
            for (int i = 0; i < topic.partitionCount(); i++) {
                track(new PartitionKey(topic.id(), i), exists ? topic.partition(i) : null);
            }
        }
    }

    private void track(PartitionKey key, @Nullable Partition log) {
        Tracked known = tracked.get(key);
        if (known != null && !known.log.equals(log)) {
            tracked.remove(key);
            known.close();
        }
        // No client reads the kernel's state logs.
        if (log != null
                && !(log.topic().internal() && log.topic().name().startsWith("__mortise_"))) {
            tracked.computeIfAbsent(key, _ -> new Tracked(log)).activate();
        }
    }

    private final class Tracked implements PartitionOrder.Reader {
        final Partition log;
        final PartitionOrder stamps;
        final AtomicBoolean queued = new AtomicBoolean();
        private final List<Registration> listeners;
        LogBounds sampled;
        boolean watched;
        boolean closed;
        private @Nullable LogBounds sent;
        private long pushedEnd;

        Tracked(Partition log) {
            this.log = log;
            this.stamps = services.order().of(log.topic(), log.index());
            this.sampled = LogBounds.of(log, stamps);
            this.listeners =
                    List.of(
                            log.onAdvance(Visibility.COMMITTED, Runnable::run, _ -> requestRun()),
                            log.onAdvance(Visibility.SEQUENCED, Runnable::run, _ -> activate()));
            stamps.addReader(this);
        }

        @Override
        public void activate() {
            if (!queued.get() && queued.compareAndSet(false, true)) {
                activated.add(this);
            }
        }

        @Override
        public void requestRun() {
            activate();
            schedule();
        }

        boolean isSettled() {
            return sampled.firstPending() == PartitionOrder.NOTHING_PENDING
                    && sampled.end() >= log.logEndOffset();
        }

        void writeIfChanged(ByteBuf frame) {
            LogBounds before = sent;
            if (sampled.equals(before)) {
                return;
            }
            sent = sampled;
            sampled.write(stamps.key().write(frame));
            boolean continues = before != null && before.epoch() == sampled.epoch();
            frame.writeBoolean(continues);
            if (before != null && continues) {
                push(frame, before.end());
            } else {
                pushedEnd = 0;
                Wire.putList(
                        frame,
                        earlierEpochs(),
                        (out, it) -> out.writeInt(it.leaderEpoch()).writeLong(it.endOffset()));
            }
        }

        private void push(ByteBuf frame, long from) {
            pushedEnd = Math.max(pushedEnd, from);
            while (watched
                    && pushedEnd < sampled.end()
                    && frame.readableBytes() < MAX_PUSH_BYTES
                    && !stream.isCongested()) {
                try (FetchedBatches batches =
                        log.readCached(pushedEnd, MAX_PUSH_BYTES, Visibility.COMMITTED)) {
                    if (batches == null
                            || batches.sizeInBytes() == 0
                            || !LogReader.inMemory(batches)) {
                        break;
                    }
                    Chunk.write(frame.writeBoolean(true), log, pushedEnd, batches);
                    pushedEnd = batches.nextOffset();
                }
            }
            frame.writeBoolean(false);
        }

        /** Returns the ended epochs, newest first. */
        private List<EpochEnd> earlierEpochs() {
            List<EpochEnd> ends = new ArrayList<>();
            for (EpochEnd end = log.endOffsetOf(sampled.epoch() - 1);
                    end.leaderEpoch() >= 0 && ends.size() < MAX_EPOCHS;
                    end = log.endOffsetOf(end.leaderEpoch() - 1)) {
                ends.add(end);
                if (end.endOffset() <= sampled.start()) {
                    break;
                }
            }
            return ends;
        }

        void close() {
            closed = true;
            active.remove(this);
            listeners.forEach(Registration::close);
            stamps.removeReader(this);
        }
    }
}
