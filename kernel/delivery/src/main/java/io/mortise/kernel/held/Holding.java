// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.kernel.held.HeldRecords.Append;
import io.mortise.kernel.held.HeldRecords.Source;
import io.mortise.kernel.held.HeldRecords.Stored;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.HeldMessages.Once;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The held messages from one reading of their log until it fails or the broker stops: notes
 * changes, and hands what is due to the {@link Outlet} of its partition. Used on one lane.
 */
final class Holding {
    private static final int REMEMBERED_NUMBERS = 8;
    private static final int REMEMBERED_SOURCES = 100_000;
    private static final long REMEMBERED_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** So often somebody looks whether the clock was set. */
    private static final long LOOK_MILLIS = 1_000;

    /**
     * The least time between two turns. A batch costs two forces and four records whatever it
     * holds, so what becomes due in quick succession leaves together.
     */
    private static final long GATHER_MILLIS = 10;

    private final DeliveryServices services;
    private final Supplier<CompletionStage<Long>> producerIds;
    private final Executor always;
    private final Executor lane;
    private final Partition partition;
    private final HeldLog log;
    private final HeldState state;

    /** Those with a due time that are not leaving. */
    private final TreeSet<Entry> timed = new TreeSet<>(Entry.BY_DUE_TIME);

    private final Map<PartitionKey, Outlet> outlets = new HashMap<>();
    private @Nullable Registration timer;
    private long timerMillis = Long.MAX_VALUE;
    private long turnedMillis;
    private boolean closed;

    Holding(
            DeliveryServices services,
            Supplier<CompletionStage<Long>> producerIds,
            Executor lane,
            Partition partition,
            HeldLog log,
            HeldState state) {
        this.services = services;
        this.producerIds = producerIds;
        this.always = lane;
        this.lane = task -> lane.execute(() -> unlessClosed(task));
        this.partition = partition;
        this.log = log;
        this.state = state;
    }

    private void unlessClosed(Runnable task) {
        if (!closed) {
            task.run();
        }
    }

    /** Goes on where the log says. */
    void start() {
        for (Append append : state.appends.values()) {
            List<Entry> entries =
                    append.ids().stream().map(state.entries::get).filter(Objects::nonNull).toList();
            if (!entries.isEmpty()) {
                outlet(append.partition()).resume(append, entries);
            }
        }
        state.appends.clear();
        state.entries.values().stream()
                .filter(entry -> !entry.undecided() && !entry.leaving)
                .forEach(timed::add);
        dropOfDeletedTopics();
        turn();
    }

    void close() {
        closed = true;
        if (timer != null) {
            timer.close();
        }
    }

    int size() {
        return state.entries.size();
    }

    /** Whether a call was made before. */
    boolean knows(Once once) {
        Source known = state.sources.get(HeldRecords.SOURCE + once.source());
        return known != null && known.numbers().contains(once.number());
    }

    /** Completes when all that was noted so far is durable. */
    CompletableFuture<Void> durable() {
        return log.commit();
    }

    /** Completes with the first id. */
    CompletableFuture<Long> hold(List<Stored> messages, @Nullable Once once) {
        long now = nowMillis();
        long first = log.nextOffset();
        for (Stored stored : messages) {
            ByteBuf value = HeldRecords.encode(stored);
            Entry entry = state.add(log.nextOffset(), stored, value.readableBytes());
            log.add(now, HeldRecords.key(HeldRecords.MESSAGE, entry.id), value);
            if (!entry.undecided()) {
                time(entry);
            }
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
        Entry entry = state.entries.get(id);
        return entry != null && entry.owner.equals(owner) ? entry : null;
    }

    List<Long> undecided(String owner) {
        return state.entries.values().stream()
                .filter(entry -> entry.undecided() && entry.owner.equals(owner))
                .map(entry -> entry.id)
                .sorted()
                .toList();
    }

    /** Gives an undecided one its time. */
    void decide(Entry entry, long dueMillis) {
        entry.dueMillis = Math.max(dueMillis, nowMillis()); // in the order of decisions
        entry.decided = true;
        log.add(
                nowMillis(),
                HeldRecords.key(HeldRecords.DECISION, entry.id),
                HeldRecords.encodeDecision(entry.dueMillis));
        time(entry);
    }

    /** Forgets one. */
    void drop(Entry entry) {
        timed.remove(entry);
        state.entries.remove(entry.id);
        log.add(nowMillis(), HeldRecords.key(HeldRecords.MESSAGE, entry.id), null);
        if (entry.decided) {
            log.add(nowMillis(), HeldRecords.key(HeldRecords.DECISION, entry.id), null);
        }
    }

    void dropOfDeletedTopics() {
        for (Entry entry : List.copyOf(state.entries.values())) {
            if (!entry.leaving && topic(entry.partition) == null) {
                drop(entry);
                log.commit();
            }
        }
        outlets.keySet().removeIf(key -> topic(key) == null);
    }

    private void time(Entry entry) {
        timed.add(entry);
        if (entry.dueMillis < timerMillis) {
            arm();
        }
    }

    private void arm() {
        if (timer != null) {
            timer.close();
            timer = null;
        }
        timerMillis = timed.isEmpty() ? Long.MAX_VALUE : timed.first().dueMillis;
        long now = nowMillis();
        long gathering = Math.min(turnedMillis + GATHER_MILLIS - now, GATHER_MILLIS);
        long wait = Math.clamp(Math.max(timerMillis - now, gathering), 0, LOOK_MILLIS);
        if (wait == 0) {
            lane.execute(this::turn);
        } else if (!timed.isEmpty()) {
            timer =
                    services.scheduler()
                            .schedule(
                                    () -> lane.execute(this::turn),
                                    TimeUnit.MILLISECONDS.toNanos(wait));
        }
    }

    private void turn() {
        long now = nowMillis();
        Set<Outlet> fed = new LinkedHashSet<>();
        while (!timed.isEmpty() && timed.first().dueMillis <= now) {
            Entry entry = timed.removeFirst();
            Outlet outlet = outlet(entry.partition);
            outlet.add(entry);
            fed.add(outlet);
        }
        if (!fed.isEmpty()) {
            turnedMillis = now;
        }
        fed.forEach(Outlet::next);
        arm();
    }

    private Outlet outlet(PartitionKey of) {
        return outlets.computeIfAbsent(of, key -> new Outlet(this, key));
    }

    /** Notes a batch that is about to be appended, and runs {@code then} when that is durable. */
    void announce(Append append, Runnable then) {
        log.add(nowMillis(), HeldRecords.appendKey(append.partition()), HeldRecords.encode(append));
        log.commit().thenRunAsync(then, lane);
    }

    /** The batch that was announced is as durable as its topic asks. */
    void appended(PartitionKey to, List<Entry> entries) {
        entries.forEach(this::drop);
        log.add(nowMillis(), HeldRecords.appendKey(to), null);
        forgetOldSources(nowMillis());
        log.commit();
        log.keepFrom(state.firstNeeded(log.nextOffset()));
    }

    /** Of messages that are durable; those that are damaged are left out. */
    CompletableFuture<Map<Long, Stored>> read(Collection<Long> ids) {
        return HeldReader.read(partition, always, services.scheduler(), ids);
    }

    CompletionStage<Long> producerId() {
        return producerIds.get();
    }

    /** Goes on with what a stage gives, or after a pause with {@code again} if it fails. */
    <T> void then(CompletionStage<T> stage, Consumer<T> next, Runnable again) {
        stage.whenComplete(
                (value, failed) -> {
                    if (failed == null) {
                        lane.execute(() -> next.accept(value));
                    } else {
                        later(again);
                    }
                });
    }

    void later(Runnable task) {
        services.scheduler().schedule(() -> lane.execute(task), PAUSE_NANOS);
    }

    /** Runs nothing once this is closed. */
    Executor lane() {
        return lane;
    }

    @Nullable Topic topic(PartitionKey of) {
        return services.topics().find(of.topic());
    }

    long nowMillis() {
        return services.clock().wallMillis();
    }
}
