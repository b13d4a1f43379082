// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.publish.ExactlyOnceGate;
import io.mortise.kernel.state.StateCodec;
import io.mortise.kernel.state.StateCounters;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Refusal;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;

/**
 * Stores a mark for each partition with exactly-once publishes: the offset from which recovery must
 * scan. The mark is durable before the first such publish is assigned an offset, and advances once
 * the sessions' journal entries for all earlier publishes are durable. Thread-safe.
 */
final class ExactlyOnceMarks implements ExactlyOnceGate {
    private static final Logger LOG = LoggerFactory.getLogger(ExactlyOnceMarks.class);
    private static final int MOVE_AFTER = 4096;
    private static final long RETRY_NANOS = 50_000_000L;

    private final StateLog<Long> log;
    private final Map<PartitionKey, Mark> marks = new ConcurrentHashMap<>();

    ExactlyOnceMarks(DeliveryServices services, StateCounters counters) {
        this.log = new StateLog<>("__mortise_exactly_once", new Codec(), services, counters);
    }

    /**
     * Encodes marks. The state is the offset that recovery scans from; an event is its new value.
     */
    private static final class Codec implements StateCodec<Long> {
        @Override
        public @Nullable Long apply(String key, @Nullable Long current, @Nullable ByteBuf event) {
            return event == null ? null : (Long) event.getLong(event.readerIndex());
        }

        @Override
        public boolean isSnapshot(ByteBuf event) {
            return true;
        }

        @Override
        public String afterDamage() {
            return "QoS 2 publishes cannot be recovered in partitions whose recovery mark was lost;"
                    + " a retransmitted publish may be stored twice";
        }

        @Override
        public boolean encode(String key, Long state, ByteBuf out) {
            out.writeLong(state);
            return true;
        }
    }

    StateLog<Long> log() {
        return log;
    }

    static String key(PartitionKey partition) {
        return partition.topic().uuid() + "/" + partition.index();
    }

    @Override
    public void before(LoopTurn turn, Topic topic, int partition, LongConsumer then) {
        PartitionKey key = new PartitionKey(topic.id(), partition);
        Mark mark = marks.computeIfAbsent(key, Mark::new);
        long generation = mark.enter(turn, topic.partition(partition), then);
        if (generation >= 0) {
            then.accept(generation);
        }
    }

    /**
     * Called when the session's journal entry for a publish to this partition is durable, or is no
     * longer needed.
     */
    void noted(LoopTurn turn, Topic topic, int partition, long generation) {
        Mark mark = marks.get(new PartitionKey(topic.id(), partition));
        if (mark != null) {
            mark.noted(turn, topic.partition(partition), generation);
        }
    }

    /**
     * Returns the offset from which a recovery would scan a partition, or {@link Long#MAX_VALUE}.
     */
    long markOf(PartitionKey partition) {
        String key = key(partition);
        return log.readable(key) ? log.with(key, from -> from == null ? Long.MAX_VALUE : from) : 0;
    }

    /** The inverse of {@link #key}. */
    static PartitionKey partition(String key) {
        int slash = key.indexOf('/');
        return new PartitionKey(
                new TopicId(UUID.fromString(key.substring(0, slash))),
                Integer.parseInt(key.substring(slash + 1)));
    }

    /**
     * Advances the marks of partitions without pending publishes, so that the next recovery does
     * not scan the other records that have arrived since. No recovery may be running or due.
     *
     * @param background the serial executor on which this method is called
     */
    void advanceIdle(Executor background) {
        if (!log.readable()) {
            return;
        }
        Map<PartitionKey, Long> stored = new HashMap<>();
        for (StateLog.Shard<Long> shard : log.shards()) {
            log.each(shard, (key, from) -> stored.put(partition(key), from));
        }
        var turn = new LoopTurn(background, log.services().buffers());
        stored.forEach(
                (key, from) -> {
                    Topic topic = log.services().topics().find(key.topic());
                    Partition partition = topic == null ? null : topic.partition(key.index());
                    if (partition != null) {
                        // Read first: a publish that enters after the check gets at least this
                        // offset.
                        long least = Mark.least(partition);
                        Mark mark = marks.get(key);
                        if (least > from && (mark == null || mark.isIdle())) {
                            write(turn, key, least, null);
                        }
                    }
                });
        turn.run();
    }

    private void write(LoopTurn turn, PartitionKey key, long from, @Nullable Mark first) {
        ByteBuf event = Unpooled.buffer(Long.BYTES).writeLong(from);
        log.writer(turn)
                .append(
                        key(key),
                        event,
                        first == null ? null : refusal -> first.written(turn, from, refusal));
    }

    /** The mark of one partition. */
    private final class Mark {
        private final PartitionKey key;
        private final ReentrantLock lock = new ReentrantLock();
        private final Map<LoopTurn, ArrayDeque<Runnable>> waiting = new HashMap<>();
        private boolean durable;
        private boolean writing;

        // Pending publishes are counted in two generations. Once the older generation has
        // completed, the mark may advance to the lowest offset that the younger one can have.
        private long generation;
        private int older;
        private int younger;
        private int begun;
        private long leastOfYounger = Long.MAX_VALUE;

        Mark(PartitionKey key) {
            this.key = key;
        }

        /**
         * Returns the lowest offset that a new publish can get. Records above the high watermark
         * may be truncated and their offsets reused.
         */
        private static long least(Partition partition) {
            return partition.highWatermark();
        }

        /**
         * Registers a pending publish.
         *
         * @return its generation if it may proceed immediately, or -1 if {@code then} is called
         *     later
         */
        long enter(LoopTurn turn, @Nullable Partition partition, LongConsumer then) {
            long end = partition == null ? 0 : least(partition);
            lock.lock();
            try {
                younger++;
                begun++;
                leastOfYounger = Math.min(leastOfYounger, end);
                if (durable && !waiting.containsKey(turn)) {
                    return generation;
                }
                long counted = generation;
                waiting.computeIfAbsent(turn, t -> new ArrayDeque<>())
                        .add(() -> then.accept(counted));
                if (writing || durable) {
                    return -1;
                }
                writing = true;
            } finally {
                lock.unlock();
            }
            write(turn, key, end, this);
            return -1;
        }

        /**
         * Handles the result of writing the first mark. Publishes cannot proceed without it, so a
         * failed write is retried until it succeeds.
         */
        void written(LoopTurn turn, long from, @Nullable Refusal refusal) {
            if (refusal != null) {
                LOG.warn(
                        "Cannot write the QoS 2 recovery mark of partition {}; its QoS 2 publishes"
                                + " wait while the write is retried: {}",
                        key,
                        refusal);
                log.services()
                        .scheduler()
                        .schedule(
                                () -> turn.execute(() -> write(turn, key, from, this)),
                                RETRY_NANOS);
                return;
            }
            LoopTurn[] turns;
            lock.lock();
            try {
                writing = false;
                durable = true;
                turns = waiting.keySet().toArray(LoopTurn[]::new);
            } finally {
                lock.unlock();
            }
            for (LoopTurn each : turns) {
                each.loop().execute(() -> drain(each));
            }
        }

        boolean isIdle() {
            lock.lock();
            try {
                return older == 0 && younger == 0;
            } finally {
                lock.unlock();
            }
        }

        private void drain(LoopTurn turn) {
            Runnable task = next(turn);
            while (task != null) {
                task.run();
                task = next(turn);
            }
        }

        private @Nullable Runnable next(LoopTurn turn) {
            lock.lock();
            try {
                ArrayDeque<Runnable> tasks = waiting.get(turn);
                Runnable task = tasks == null ? null : tasks.poll();
                if (task == null) {
                    waiting.remove(turn);
                }
                return task;
            } finally {
                lock.unlock();
            }
        }

        void noted(LoopTurn turn, @Nullable Partition partition, long counted) {
            long from;
            lock.lock();
            try {
                if (counted == generation) {
                    younger--;
                } else {
                    older--;
                }
                if (older > 0 || begun < MOVE_AFTER || partition == null || !durable) {
                    return;
                }
                from = younger == 0 ? least(partition) : leastOfYounger;
                older = younger;
                younger = 0;
                begun = 0;
                generation++;
                leastOfYounger = Long.MAX_VALUE;
            } finally {
                lock.unlock();
            }
            write(turn, key, from, null);
        }
    }
}
