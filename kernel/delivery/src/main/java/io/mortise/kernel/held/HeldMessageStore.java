// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.AppendOrder;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.publish.DelayedPublishes;
import io.mortise.kernel.delivery.publish.RetainedSink;
import io.mortise.kernel.held.HeldRecords.Append;
import io.mortise.kernel.held.HeldRecords.Source;
import io.mortise.kernel.held.HeldRecords.Stored;
import io.mortise.kernel.partition.TransactionalPartition;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.HeldMessage;
import io.mortise.spi.broker.HeldMessages.Held;
import io.mortise.spi.broker.HeldMessages.Once;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Manages the held messages from one replay of their log until the log fails or the broker stops.
 * Writes changes to the log, and passes due messages to the {@link DueMessageAppender} of their
 * partition. Confined to one serial executor.
 */
final class HeldMessageStore {
    private static final int REMEMBERED_NUMBERS = 8;
    private static final int REMEMBERED_SOURCES = 100_000;
    private static final long REMEMBERED_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final DeliveryServices services;
    private final Supplier<CompletionStage<Long>> producerIds;
    private final Executor always;
    private final Executor serialExecutor;
    private final Partition partition;
    private final HeldLog log;
    private final HeldState state;
    private final HeldIndex index;
    private final DueMessageScheduler outlets;

    /** Deleted topics whose messages are being dropped. */
    private final Set<TopicId> purging = new HashSet<>();

    private final LoopTurn turn;
    private @Nullable RetainedSink retained;
    private boolean closed;

    HeldMessageStore(
            DeliveryServices services,
            Supplier<CompletionStage<Long>> producerIds,
            Executor lane,
            Partition partition,
            HeldLog log,
            HeldState state) {
        this.services = services;
        this.producerIds = producerIds;
        this.always = lane;
        this.turn = new LoopTurn(lane, services.buffers());
        this.serialExecutor = task -> lane.execute(() -> unlessClosed(task));
        this.partition = partition;
        this.log = log;
        this.state = state;
        this.index = state.index;
        this.outlets = new DueMessageScheduler(this, services.scheduler());
    }

    private void unlessClosed(Runnable task) {
        if (!closed) {
            task.run();
        }
    }

    /** Resumes interrupted appends and schedules the replayed messages. */
    void start() {
        for (Append append : state.appends.values()) {
            List<Entry> entries =
                    append.ids().stream().map(index::find).filter(Objects::nonNull).toList();
            if (!entries.isEmpty()) {
                outlets.of(append.partition()).resume(append, entries);
            }
        }
        state.appends.clear();
        for (TopicId topic : index.topics()) {
            index.partitions(topic).forEach(outlets::schedule);
        }
        dropOfDeletedTopics();
    }

    void close() {
        closed = true;
        outlets.close();
    }

    /** See {@link BrokerHeldMessages#startRounds}. */
    void startRounds(RetainedSink sink) {
        retained = sink;
        outlets.requestRounds();
    }

    /** Returns null until {@link #startRounds} is called. */
    @Nullable RetainedSink retained() {
        return retained;
    }

    /** Returns true for the messages that {@link DueRounds} orders across partitions. */
    boolean isOrdered(Entry entry) {
        return entry.brokerBuilt()
                && (index.isOwner(DelayedPublishes.OWNER, entry)
                        || index.isOwner(DelayedPublishes.EXACTLY_ONCE_OWNER, entry)
                        || index.isOwner(DelayedPublishes.TRANSACTION_OWNER, entry));
    }

    AppendOrder order() {
        return services.order();
    }

    LoopTurn turn() {
        return turn;
    }

    HeldIndex index() {
        return index;
    }

    /**
     * Returns the reason why no more messages fit on the disk, or null. Deletions and bookkeeping
     * records may use the disk's reserve, so that messages can still be cancelled.
     */
    @Nullable String fullDisk() {
        return partition instanceof TransactionalPartition it ? it.fullDisk() : null;
    }

    /** Returns a number greater than every id assigned so far. */
    long nextId() {
        return log.nextOffset();
    }

    /** Returns true if a call with the same source and number was already made. */
    boolean knows(Once once) {
        Source known = state.sources.get(HeldRecords.SOURCE + once.source());
        return known != null && known.numbers().contains(once.number());
    }

    /** Returns a future that completes when all changes so far are durable. */
    CompletableFuture<Void> durable() {
        return log.commit();
    }

    /** Runs {@code next} on the serial executor when all changes so far are durable. */
    void whenDurable(Runnable next, Consumer<Throwable> onFailure) {
        log.commit()
                .whenCompleteAsync(
                        (_, failure) -> {
                            if (failure != null) {
                                onFailure.accept(failure);
                            } else if (closed) {
                                onFailure.accept(
                                        new RefusedException(
                                                Reason.NOT_READY,
                                                "the log of held messages was closed; try again"));
                            } else {
                                next.run();
                            }
                        },
                        always);
    }

    /** Holds messages for one partition, and completes with the first id. */
    CompletableFuture<Long> hold(List<Stored> messages, @Nullable Once once) {
        long now = nowMillis();
        long first = log.nextOffset();
        for (Stored stored : messages) {
            ByteBuf value = HeldRecords.encode(stored);
            long id = log.nextOffset();
            index.add(id, stored.envelope(), value.readableBytes());
            log.add(now, HeldRecords.key(HeldRecords.MESSAGE, id), value);
        }
        if (!messages.isEmpty()) {
            outlets.schedule(messages.getFirst().partition());
        }
        if (once != null) {
            remember(once, now);
        }
        return log.commit().thenApply(_ -> first);
    }

    private void remember(Once once, long now) {
        String key = HeldRecords.SOURCE + once.source();
        Source known = state.sources.remove(key);
        List<Long> numbers = new ArrayList<>(known == null ? List.of() : known.numbers());
        numbers.add(once.number());
        if (numbers.size() > REMEMBERED_NUMBERS) {
            numbers.removeFirst();
        }
        var source = new Source(log.nextOffset(), now, numbers);
        state.sources.put(key, source);
        log.add(now, key, HeldRecords.encode(source));
        forgetOldSources(now);
    }

    private void forgetOldSources(long now) {
        while (state.sources.size() > REMEMBERED_SOURCES
                || (!state.sources.isEmpty()
                        && state.sources.firstEntry().getValue().usedMillis()
                                < now - REMEMBERED_MILLIS)) {
            log.add(now, state.sources.pollFirstEntry().getKey(), null);
        }
    }

    @Nullable Entry find(String owner, long id) {
        Entry entry = index.find(id);
        return entry != null && index.isOwner(owner, entry) ? entry : null;
    }

    /** Sets the due time of an undecided message. */
    void decide(Entry entry, long dueMillis) {
        long now = nowMillis();
        long due = Math.max(dueMillis, now); // keeps the order of the decisions
        index.decide(entry, due);
        log.add(
                now,
                HeldRecords.key(HeldRecords.DECISION, entry.id()),
                HeldRecords.encodeDecision(due));
        outlets.schedule(entry.partition());
    }

    /**
     * Drops a message unless it is null or is being appended. The future completes with true if the
     * message was dropped.
     */
    CompletableFuture<Boolean> cancel(@Nullable Entry entry) {
        boolean inTime = entry != null && !entry.leaving();
        if (entry != null && inTime) {
            drop(entry);
        }
        return durable().thenApply(_ -> inTime);
    }

    /** Removes a message from the index and writes its tombstones. */
    void drop(Entry entry) {
        long now = nowMillis();
        index.remove(entry);
        log.add(now, HeldRecords.key(HeldRecords.MESSAGE, entry.id()), null);
        if (entry.decided()) {
            log.add(now, HeldRecords.key(HeldRecords.DECISION, entry.id()), null);
        }
    }

    void dropOfDeletedTopics() {
        outlets.removeDeleted();
        for (TopicId topic : index.topics()) {
            if (services.topics().find(topic) == null && purging.add(topic)) {
                Purge.run(this, topic, entry -> !entry.leaving())
                        .thenRun(() -> purging.remove(topic));
            }
        }
    }

    /**
     * Logs a batch that is about to be appended, and runs {@code then} when that record is durable.
     */
    void announce(Append append, Runnable then) {
        log.add(nowMillis(), HeldRecords.appendKey(append.partition()), HeldRecords.encode(append));
        log.commit().thenRunAsync(then, serialExecutor);
    }

    /** Called when an announced batch meets its topic's durability. Drops the batch's messages. */
    void appended(PartitionKey to, List<Entry> entries) {
        entries.forEach(this::drop);
        log.add(nowMillis(), HeldRecords.appendKey(to), null);
        forgetOldSources(nowMillis());
        trim();
    }

    /** Advances the log start offset past the records that are no longer needed. */
    void trim() {
        log.commit();
        log.keepFrom(state.firstNeeded(log.nextOffset()));
    }

    /** Reads messages that are already durable. Damaged messages are omitted. */
    CompletableFuture<Map<Long, Stored>> read(Collection<Long> ids) {
        return HeldReader.read(partition, always, services.scheduler(), ids);
    }

    /**
     * Reads a message. Completes with null if {@code entry} is null or the message is no longer
     * held.
     */
    CompletableFuture<@Nullable Held> content(@Nullable Entry entry) {
        return entry == null
                ? CompletableFuture.completedFuture(null)
                : contents(List.of(entry)).thenApply(found -> found.get(entry.id()));
    }

    /** Reads those of the messages that are still held, with their current due times. */
    CompletableFuture<Map<Long, Held>> contents(List<Entry> entries) {
        return durable()
                .thenCompose(_ -> read(entries.stream().map(Entry::id).toList()))
                .thenApply(this::stillHeld);
    }

    private Map<Long, Held> stillHeld(Map<Long, Stored> found) {
        Map<Long, Held> held = new HashMap<>();
        found.forEach(
                (id, stored) -> {
                    Entry entry = index.find(id);
                    Topic topic = topic(stored.partition());
                    if (entry != null && topic != null) {
                        held.put(id, held(entry, topic, stored));
                    }
                });
        return held;
    }

    private static Held held(Entry entry, Topic topic, Stored stored) {
        HeldMessage it = stored.message();
        long due = entry.decided() ? entry.dueMillis() : it.dueMillis();
        var now = new HeldMessage(it.key(), it.value(), it.headers(), it.brokerBuilt(), due);
        return new Held(entry.id(), topic, entry.partition().index(), stored.heldMillis(), now);
    }

    CompletionStage<Long> producerId() {
        return producerIds.get();
    }

    /**
     * Passes the value of a stage to {@code next} on the serial executor, or runs {@code onFailure}
     * there.
     */
    <T> void then(CompletionStage<T> stage, Consumer<T> next, Runnable onFailure) {
        stage.whenComplete(
                (value, failed) ->
                        serialExecutor.execute(
                                failed == null ? () -> next.accept(value) : onFailure));
    }

    Registration later(Runnable task, long millis) {
        return services.scheduler()
                .schedule(
                        () -> serialExecutor.execute(task), TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** Returns the serial executor, which discards tasks once this object is closed. */
    Executor serialExecutor() {
        return serialExecutor;
    }

    @Nullable Topic topic(PartitionKey of) {
        return services.topics().find(of.topic());
    }

    long nowMillis() {
        return services.clock().wallMillis();
    }
}
