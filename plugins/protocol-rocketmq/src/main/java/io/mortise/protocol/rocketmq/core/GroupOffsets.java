// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Records;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.runtime.Scheduler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The committed offsets of consumer groups. A commit is visible immediately and written within a
 * second; {@link #durable} waits for the write. Thread-safe; only {@link #load} and {@link #write}
 * block.
 */
public final class GroupOffsets {
    private static final Logger LOG = LoggerFactory.getLogger(GroupOffsets.class);
    private static final long WRITE_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int RECORDS_PER_BATCH = 1000;

    /** Identifies a queue of a topic. A topic that is deleted and recreated gets different ids. */
    public record QueueId(TopicId topic, int partition) {}

    private record Key(GroupId group, QueueId queue) {
        static Key parse(String text) {
            String[] parts = text.split("/", -1);
            return new Key(
                    new GroupId(new TenantId(parts[0]), parts[1]),
                    new QueueId(
                            new TopicId(UUID.fromString(parts[2])), Integer.parseInt(parts[3])));
        }

        String text() {
            return group + "/" + queue.topic() + "/" + queue.partition();
        }
    }

    /** The latest delayed commit for each queue of a held group, and the end of the hold. */
    private record Hold(Map<QueueId, Long> commits, CompletableFuture<Void> ended) {}

    private final OffsetLog log;
    private final Topics topics;
    private final MemoryBudget memory;
    private final Scheduler scheduler;
    private final Map<GroupId, Map<QueueId, Long>> groups = new ConcurrentHashMap<>();
    private final Map<GroupId, Hold> holds = new ConcurrentHashMap<>();
    private final Set<Key> unwritten = ConcurrentHashMap.newKeySet();

    /** The offsets from before the last loss, whose consumers may have read lost messages. */
    private final Set<Key> unresumed = ConcurrentHashMap.newKeySet();

    private final int lostEpoch;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final ReentrantLock writing = new ReentrantLock();
    private volatile boolean loaded;

    GroupOffsets(ProtocolContext context, Records records) {
        this.log = new OffsetLog(context, records);
        this.topics = context.broker().topics();
        this.scheduler = context.scheduler();
        this.memory = context.broker().memory();
        this.lostEpoch = context.broker().lastLoss().leaderEpoch();
    }

    /**
     * Loads the offsets committed before this start. Schedules a retry if the log cannot be read.
     */
    void load() {
        try {
            log.replay(
                    lostEpoch,
                    (text, offset, beforeLoss) -> {
                        Key key = Key.parse(text);
                        set(key, offset);
                        if (beforeLoss && offset >= 0) {
                            unresumed.add(key);
                        }
                    });
            loaded = true;
            forgetDeletedTopics();
        } catch (RefusedException refused) {
            LOG.warn(
                    "Cannot load the offsets of RocketMQ consumer groups; retrying in 5 s: {}",
                    refused.refusal());
            scheduler.schedule(this::load, 5 * WRITE_DELAY_NANOS);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns true once the offsets are loaded. Until then, reads and commits are refused with
     * NOT_READY.
     */
    public boolean loaded() {
        return loaded;
    }

    private void requireLoaded() {
        if (!loaded()) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "the consumer group offsets are still being loaded; retry later");
        }
    }

    /** Returns the next offset that the group will consume, or -1 if it has not committed one. */
    public long get(GroupId group, Topic topic, int partition) {
        requireLoaded();
        return groups.getOrDefault(group, Map.of())
                .getOrDefault(new QueueId(topic.id(), partition), -1L);
    }

    /** Returns a snapshot of the group's offsets. */
    public Map<QueueId, Long> all(GroupId group) {
        requireLoaded();
        return Map.copyOf(groups.getOrDefault(group, Map.of()));
    }

    /**
     * Commits a client's offset, now or when the {@linkplain #hold hold} on its group ends. Throws
     * an INVALID_REQUEST refusal if the queue does not exist or the offset is negative.
     */
    public synchronized void commit(GroupId group, Topic topic, int partition, long offset) {
        QueueId queue = checked(topic, partition, offset);
        Hold hold = holds.get(group);
        if (hold == null) {
            change(new Key(group, queue), offset);
        } else {
            hold.commits().put(queue, offset);
        }
    }

    /** Like {@link #commit}, for the broker's own changes, which no hold delays. */
    public void store(GroupId group, Topic topic, int partition, long offset) {
        change(new Key(group, checked(topic, partition, offset)), offset);
    }

    private QueueId checked(Topic topic, int partition, long offset) {
        requireLoaded();
        Catalog.checkQueue(topic, partition);
        if (offset < 0) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST, "the offset " + offset + " is negative");
        }
        return new QueueId(topic.id(), partition);
    }

    /** Delays the commits of a group that is not held, until the result is closed. */
    public synchronized Registration hold(GroupId group) {
        var hold = new Hold(new HashMap<>(), new CompletableFuture<>());
        holds.put(group, hold);
        return () -> {
            synchronized (this) {
                hold.commits().forEach((queue, offset) -> change(new Key(group, queue), offset));
                hold.commits().clear();
                holds.remove(group, hold);
            }
            hold.ended().complete(null);
        };
    }

    /** Starts an action now, or on the executor when the hold on a group has ended. */
    public <T> CompletionStage<T> afterHold(
            GroupId group, Executor executor, Supplier<CompletionStage<T>> action) {
        Hold hold = holds.get(group);
        return hold == null
                ? action.get()
                : hold.ended().thenComposeAsync(_ -> afterHold(group, executor, action), executor);
    }

    /** Like {@link #durable()}, but also waits for the delayed commits of a group. */
    public CompletionStage<Void> durable(GroupId group) {
        return afterHold(group, scheduler::execute, this::durable);
    }

    /** Like {@link #commit}, for a consumer. An offset among lost messages is ignored. */
    public void commitConsumed(GroupId group, Topic topic, int partition, long offset) {
        if (unresumed.contains(new Key(group, new QueueId(topic.id(), partition)))
                && (offset == get(group, topic, partition)
                        || offset > endBeforeLoss(Catalog.partition(topic, partition)))) {
            return;
        }
        commit(group, topic, partition, offset);
    }

    /**
     * Returns the offset from which a consumer that asks for {@code offset} must read. One that has
     * read messages which a restore or a recovery has lost would otherwise skip those that have
     * taken their offsets.
     */
    public long resume(GroupId group, Partition partition, long offset) {
        if (lostEpoch < 0) {
            return offset;
        }
        requireLoaded();
        var key = new Key(group, new QueueId(partition.topic().id(), partition.index()));
        return unresumed.remove(key) ? Math.min(offset, endBeforeLoss(partition)) : offset;
    }

    private long endBeforeLoss(Partition partition) {
        return Math.max(partition.endOffsetOf(lostEpoch).endOffset(), partition.logStartOffset());
    }

    /** Returns false for a group's first offset in a topic while the heap is full. */
    public boolean hasRoom(GroupId group, Topic topic) {
        return !memory.isFull()
                || all(group).keySet().stream().anyMatch(it -> it.topic().equals(topic.id()));
    }

    /** Throws a QUOTA_EXCEEDED refusal if there is no {@linkplain #hasRoom room} for the offset. */
    public void admit(GroupId group, Topic topic) {
        if (!hasRoom(group, topic)) {
            Refusal refusal = memory.admit("new offsets of group '" + group.name() + "'");
            if (refusal != null) {
                throw refusal.asException();
            }
        }
    }

    /**
     * Deletes a group's offsets. The stage completes when the deletion is {@linkplain #durable
     * durable}.
     */
    public CompletionStage<Void> forget(GroupId group) {
        return forget(group, _ -> true);
    }

    /** Like {@link #forget(GroupId)}, for some topics. */
    public CompletionStage<Void> forget(GroupId group, Predicate<TopicId> ofTopics) {
        all(group).keySet().stream()
                .filter(queue -> ofTopics.test(queue.topic()))
                .toList()
                .forEach(queue -> change(new Key(group, queue), -1));
        groups.remove(group, Map.of());
        return durable();
    }

    void forgetDeletedTopics() {
        if (loaded()) {
            groups.forEach(
                    (group, offsets) ->
                            offsets.keySet().stream()
                                    .filter(it -> topics.find(it.topic()) == null)
                                    .forEach(it -> change(new Key(group, it), -1)));
        }
    }

    private synchronized void change(Key key, long offset) {
        if (set(key, offset)) {
            unwritten.add(key);
            writeLater();
        }
    }

    private boolean set(Key key, long offset) {
        unresumed.remove(key);
        Map<QueueId, Long> offsets =
                groups.computeIfAbsent(key.group(), _ -> new ConcurrentHashMap<>());
        Long before = offset < 0 ? offsets.remove(key.queue()) : offsets.put(key.queue(), offset);
        return offset != (before == null ? -1 : before);
    }

    private void writeLater() {
        if (scheduled.compareAndSet(false, true)) {
            scheduler.schedule(
                    () -> {
                        scheduled.set(false);
                        try {
                            write();
                        } catch (RefusedException refused) {
                            LOG.warn(
                                    "Cannot write the offsets of RocketMQ consumer groups; the"
                                            + " write will be retried: {}",
                                    refused.refusal());
                        }
                    },
                    WRITE_DELAY_NANOS);
        }
    }

    /** Returns a stage that completes when all earlier commits are durable. */
    public CompletionStage<Void> durable() {
        return CompletableFuture.runAsync(this::write, scheduler::execute);
    }

    /**
     * Blocks until all earlier commits are durable. A refused write throws and is retried later.
     */
    public void write() {
        writing.lock();
        try {
            List<Key> keys = List.copyOf(unwritten);
            for (int from = 0; from < keys.size(); from += RECORDS_PER_BATCH) {
                writeBatch(keys.subList(from, Math.min(keys.size(), from + RECORDS_PER_BATCH)));
            }
        } finally {
            writing.unlock();
        }
    }

    private void writeBatch(List<Key> keys) {
        Map<String, Long> offsets = new HashMap<>();
        for (Key key : keys) {
            unwritten.remove(key); // before the read, so that a concurrent commit is written again
            offsets.put(
                    key.text(),
                    groups.getOrDefault(key.group(), Map.of()).getOrDefault(key.queue(), -1L));
        }
        try {
            log.write(offsets);
        } catch (RefusedException refused) {
            unwritten.addAll(keys);
            writeLater();
            throw refused;
        } catch (InterruptedException stopped) {
            unwritten.addAll(keys);
            Thread.currentThread().interrupt();
            throw new RefusedException(Reason.SHUTTING_DOWN, "the plugin is stopping");
        }
    }
}
