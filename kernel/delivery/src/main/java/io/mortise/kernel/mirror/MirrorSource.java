// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.mirror;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.append.PartitionOrder;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.read.LogReader;
import io.mortise.kernel.mirror.MirrorFrames.Advance;
import io.mortise.kernel.mirror.MirrorFrames.Offsets;
import io.mortise.kernel.mirror.MirrorFrames.Unwatch;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Signal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.EpochEnd;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Supplies one broker node with the offsets of all partitions that change, and with the batches
 * that it reads. Nothing uncommitted is sent. Confined to the stream's event loop unless a method
 * states otherwise.
 *
 * <p>A partition becomes <em>quiet</em> when its offsets are sent, unless the node reads it. Its
 * further changes then cost nothing until the node reads it, a response needs all offsets, or
 * {@link #QUIET_NANOS} have passed. A reader that waits at the end of an idle partition therefore
 * learns of the first batch at once, and its read keeps the later ones prompt. A stamped batch also
 * ends the quiet, because feeds that merge partitions must know every stamp that has been issued.
 */
public final class MirrorSource {
    private static final int MAX_PUSH_BYTES = 2 << 20;

    private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Older epochs are reported as unknown. */
    private static final int MAX_EPOCHS = 256;

    /** A task that waits for the batches up to a stamp in some partitions. */
    private final class Barrier {
        final long stamp = services.order().issued();
        final Collection<PartitionKey> partitions;
        private final Runnable task;

        /** The partitions that it waits for, and 1 until the next flush. */
        int missing = 1;

        Barrier(Collection<PartitionKey> partitions, Runnable task) {
            this.partitions = partitions;
            this.task = task;
        }

        void countDown() {
            if (--missing == 0) {
                turn.execute(task);
            }
        }
    }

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

    /** The partitions that have become quiet since all were last resumed. */
    private final Set<Tracked> quieted = new LinkedHashSet<>();

    private boolean resumeScheduled;

    /** The barriers since the last flush. */
    private final Queue<Barrier> newBarriers = new ArrayDeque<>();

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
                Signal.SYNC,
                reply -> {
                    flush();
                    reply.complete(null);
                });
        stream.on(Op.UNWATCH, Unwatch::read, (it, _) -> watch(it.partition(), false));
        new MirrorReads(services, this, turn).serve(stream);
    }

    /** Requests that changes are sent. A slow node skips states. Thread-safe. */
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
            sendChanges();
        }
    }

    /**
     * Runs a task once the node has been sent all that is committed now, and the outcome of the
     * messages that have a stamp now in some partitions. Other partitions cannot delay it.
     */
    public void afterCommit(Collection<PartitionKey> partitions, Runnable task) {
        newBarriers.add(new Barrier(partitions, task));
        schedule();
    }

    /** Sends the current metadata and offsets, which therefore precede whatever is sent next. */
    public void flush() {
        resumeAll();
        sendChanges();
    }

    private void resumeAll() {
        quieted.forEach(Tracked::activate);
        quieted.clear();
    }

    private void resumeLater() {
        if (!resumeScheduled && !quieted.isEmpty()) {
            resumeScheduled = true;
            Runnable resume =
                    () -> {
                        resumeScheduled = false;
                        resumeAll();
                        schedule();
                    };
            services.scheduler().schedule(() -> turn.execute(resume), QUIET_NANOS);
        }
    }

    /** Sends the metadata, and the offsets of the partitions that are not quiet. */
    private void sendChanges() {
        if (stream.isClosed()) {
            return;
        }
        if (!newBarriers.isEmpty()) {
            resumeAll();
        }
        trackChangedTopics(); // Most of the work is done before the pause.
        long issued = services.order().pause(this::sample);
        sendMetadata.run();
        sendOffsets(issued);
        active.forEach(Tracked::releaseBarriers);
        active.removeIf(it -> it.quiet || it.isSettled());
        resumeLater();
        for (Barrier barrier = newBarriers.poll(); barrier != null; barrier = newBarriers.poll()) {
            for (PartitionKey key : barrier.partitions) {
                Tracked partition = tracked.get(key);
                if (partition != null && partition.sampled.firstPending() <= barrier.stamp) {
                    barrier.missing++;
                    partition.barriers.add(barrier);
                }
            }
            barrier.countDown();
        }
    }

    private void sendOffsets(long issued) {
        try (var push = new Push()) {
            List<Advance> advances = new ArrayList<>();
            for (Tracked partition : active) {
                if (!partition.sampled.equals(partition.sent)) {
                    advances.add(partition.advance(push));
                }
            }
            if (!advances.isEmpty()) {
                stream.send(new Offsets(issued, advances));
            }
        }
    }

    /** Sends the offsets of a log that the node reads, even if it has yet to notify listeners. */
    void flush(Partition log) {
        Tracked partition = tracked.get(PartitionKey.of(log));
        if (partition != null) {
            partition.wasRead = true;
            partition.activate();
        }
        sendChanges();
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
        active.forEach(Tracked::sample);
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
            known.barriers.forEach(Barrier::countDown);
        }
        // No client reads the kernel's state logs.
        if (log != null
                && !(log.topic().internal() && log.topic().name().startsWith("__mortise_"))) {
            tracked.computeIfAbsent(key, _ -> new Tracked(log)).activate();
        }
    }

    /** The batches that one frame pushes. They stay open until it is encoded. */
    private static final class Push implements AutoCloseable {
        final List<FetchedBatches> opened = new ArrayList<>();
        long bytes;

        @Override
        public void close() {
            opened.forEach(FetchedBatches::close);
        }
    }

    private final class Tracked implements PartitionOrder.Reader {
        final Partition log;
        final PartitionOrder stamps;
        final AtomicBoolean queued = new AtomicBoolean();
        final Queue<Barrier> barriers = new ArrayDeque<>(0);
        private final List<Registration> listeners;
        LogBounds sampled;
        boolean watched;
        boolean wasRead;
        boolean closed;
        volatile boolean quiet;
        @Nullable LogBounds sent;
        private long pushedEnd;

        Tracked(Partition log) {
            this.log = log;
            this.stamps = services.order().of(log.topic(), log.index());
            this.sampled = LogBounds.of(log, stamps);
            this.listeners =
                    List.of(
                            log.onAdvance(Visibility.COMMITTED, Runnable::run, _ -> committed()),
                            log.onAdvance(Visibility.SEQUENCED, Runnable::run, _ -> sequenced()));
            stamps.addReader(this);
        }

        private void committed() {
            if (!quiet) {
                enqueue();
                schedule();
            }
        }

        private void sequenced() {
            if (!quiet) {
                enqueue();
            }
        }

        /**
         * Runs while no stamp can be issued, so a partition with a pending stamp is never quiet.
         */
        void sample() {
            queued.set(false);
            sampled = LogBounds.of(log, stamps);
            quiet =
                    !watched
                            && !wasRead
                            && sent != null
                            && sampled.end() > sent.end()
                            && sampled.firstPending() == PartitionOrder.NOTHING_PENDING;
            wasRead = false;
            if (quiet) {
                quieted.add(this);
            }
        }

        @Override
        public void activate() {
            quiet = false;
            enqueue();
        }

        private void enqueue() {
            if (!queued.get() && queued.compareAndSet(false, true)) {
                activated.add(this);
            }
        }

        @Override
        public void requestRun() {
            activate();
            schedule();
        }

        void releaseBarriers() {
            while (!barriers.isEmpty() && barriers.element().stamp < sampled.firstPending()) {
                barriers.remove().countDown();
            }
        }

        boolean isSettled() {
            return sampled.firstPending() == PartitionOrder.NOTHING_PENDING
                    && sampled.end() >= log.logEndOffset();
        }

        /** Returns the change since the last call. */
        Advance advance(Push push) {
            LogBounds before = sent;
            sent = sampled;
            if (before != null && before.epoch() == sampled.epoch()) {
                return new Advance(stamps.key(), sampled, null, newChunks(push, before.end()));
            }
            pushedEnd = 0;
            return new Advance(stamps.key(), sampled, earlierEpochs(), List.of());
        }

        private List<Chunk> newChunks(Push push, long from) {
            List<Chunk> chunks = new ArrayList<>();
            pushedEnd = Math.max(pushedEnd, from);
            while (watched
                    && pushedEnd < sampled.end()
                    && push.bytes < MAX_PUSH_BYTES
                    && !stream.isCongested()) {
                FetchedBatches batches =
                        log.readCached(pushedEnd, MAX_PUSH_BYTES, Visibility.COMMITTED);
                if (batches == null) {
                    break;
                }
                push.opened.add(batches);
                if (batches.sizeInBytes() == 0 || !LogReader.inMemory(batches)) {
                    break;
                }
                chunks.add(Chunk.of(log, pushedEnd, batches));
                push.bytes += batches.sizeInBytes();
                pushedEnd = batches.nextOffset();
            }
            return chunks;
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
            quieted.remove(this);
            listeners.forEach(Registration::close);
            stamps.removeReader(this);
        }
    }
}
