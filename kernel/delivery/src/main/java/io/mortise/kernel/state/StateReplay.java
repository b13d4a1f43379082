// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.kernel.state.StateLog.Shard;
import io.mortise.spi.Refusal;
import io.mortise.spi.Remedy;
import io.mortise.spi.broker.Partition;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Loads the states of a {@link StateLog} from its topic, at startup and after a log has failed. */
final class StateReplay<V> {
    private static final Logger LOG = LoggerFactory.getLogger(StateReplay.class);
    private static final long RETRY_NANOS = 20_000_000L;

    /**
     * The number of shards replayed concurrently. More would starve the JIT compiler and the health
     * endpoint on a small machine.
     */
    private static final int CONCURRENT_SHARDS = 2;

    /** The delay before a failed reload of a shard is retried. */
    private static final long RELOAD_RETRY_NANOS = 2_000_000_000L;

    private final StateLog<V> log;
    private final StateCodec<V> codec;
    private final DeliveryServices services;
    private final StateCounters counters;
    private final @Nullable OffloadedStates<V> sleeping;
    private final ShardStates<V> states;
    private final StateAppends<V> appends;
    private volatile Consumer<Shard<V>> onReload = shard -> {};
    private volatile Consumer<Shard<V>> afterReload = shard -> {};

    StateReplay(
            StateLog<V> log,
            StateCodec<V> codec,
            StateCounters counters,
            @Nullable OffloadedStates<V> sleeping,
            ShardStates<V> states,
            StateAppends<V> appends) {
        this.log = log;
        this.codec = codec;
        this.services = log.services();
        this.counters = counters;
        this.sleeping = sleeping;
        this.states = states;
        this.appends = appends;
    }

    /** Loads all shards. The future completes when they are loaded. */
    CompletableFuture<Void> loadAll() {
        CompletableFuture<?>[] lanes = new CompletableFuture<?>[CONCURRENT_SHARDS];
        Arrays.fill(lanes, CompletableFuture.completedFuture(null));
        for (Shard<V> shard : log.shards()) {
            int lane = shard.index % lanes.length;
            lanes[lane] = lanes[lane].thenCompose(_ -> load(shard));
        }
        return CompletableFuture.allOf(lanes);
    }

    /**
     * Loads the states of a shard. If another node leads it, the future completes without loading
     * any.
     */
    private CompletableFuture<Void> load(Shard<V> shard) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (sleeping == null) {
            load(shard, done);
        } else {
            services.scheduler().execute(() -> load(shard, done));
        }
        return done;
    }

    private void load(Shard<V> shard, CompletableFuture<Void> done) {
        if (!log.leads(shard)) {
            done.complete(null);
            return;
        }
        Partition partition = log.partition(shard);
        if (partition == null || sleeping != null && sleeping.writing(shard)) {
            services.scheduler().schedule(() -> load(shard, done), RETRY_NANOS);
            return;
        }
        int epoch = partition.leaderEpoch();
        try {
            shard.end =
                    sleeping == null
                            ? partition.logStartOffset()
                            : sleeping.begin(shard, partition);
        } catch (IOException | UncheckedIOException | IllegalStateException e) {
            LOG.error(
                    "Cannot load shard {} of {}: its state index is unreadable",
                    shard.index,
                    log.name(),
                    e);
            done.completeExceptionally(e);
            return;
        }
        ReplayLosses losses = new ReplayLosses();
        new LogScan(
                        partition,
                        services.scheduler(),
                        shard.end,
                        new Records(shard, partition, losses),
                        (from, to) -> lost(shard, losses, from, to),
                        failure -> loaded(shard, epoch, losses, done, failure))
                .start();
    }

    private void lost(Shard<V> shard, ReplayLosses losses, long from, long to) {
        shard.lock.lock();
        try {
            List<String> known = new ArrayList<>(shard.states.keySet());
            shard.packed.entries().forEach(entry -> known.add(PackedStates.key(entry)));
            losses.range(from, to, known);
        } finally {
            shard.lock.unlock();
        }
    }

    private void loaded(
            Shard<V> shard,
            int epoch,
            ReplayLosses losses,
            CompletableFuture<Void> done,
            @Nullable Refusal failure) {
        Refusal refusal = failure == null ? losses.unreadable() : failure;
        if (refusal == null) {
            opened(shard, epoch, losses);
            done.complete(null);
        } else if (refusal.remedy() == Remedy.RETRY_LATER) {
            states.clear(shard);
            services.scheduler().schedule(() -> load(shard, done), RETRY_NANOS);
        } else {
            LOG.error(
                    "Cannot replay shard {} of {}; its states are unavailable: {}",
                    shard.index,
                    log.name(),
                    refusal);
            done.completeExceptionally(refusal.asException());
        }
    }

    private void opened(Shard<V> shard, int epoch, ReplayLosses losses) {
        shard.lock.lock();
        try {
            shard.epoch = epoch;
            writeTombstones(shard, losses.lost());
        } finally {
            shard.lock.unlock();
        }
        if (losses.any()) {
            counters.lostStates.add(losses.lost().size());
            counters.doubtfulStates.add(losses.doubtful());
            LOG.error(
                    "Shard {} of {} was replayed with losses: {}. {}",
                    shard.index,
                    log.name(),
                    losses.describe(),
                    codec.afterDamage());
        }
    }

    /** Writes tombstones for states with a missing change, so that the log agrees with memory. */
    private void writeTombstones(Shard<V> shard, Collection<String> lost) {
        for (String key : lost) {
            StateRecords records = appends.records();
            records.delete(key, 0);
            appends.append(shard, records, Runnable::run, null);
        }
    }

    private record Entry(String name, int slot, @Nullable ByteBuf value, long offset) {}

    /**
     * Replays the records of each read, except changes that a later snapshot in the same read
     * supersedes.
     */
    private final class Records implements LogScan.Visitor {
        private final Shard<V> shard;
        private final Partition partition;
        private final ReplayLosses losses;
        private final List<Entry> entries = new ArrayList<>();
        private final Map<String, Long> lastWholeOffsets = new HashMap<>();

        Records(Shard<V> shard, Partition partition, ReplayLosses losses) {
            this.shard = shard;
            this.partition = partition;
            this.losses = losses;
        }

        @Override
        public void record(
                @Nullable String key, @Nullable ByteBuf value, RecordCursor record, long offset) {
            if (key == null) {
                return;
            }
            if (value != null && !StateRecords.readable(value)) {
                losses.foreign(
                        log.name(), value.isReadable() ? value.getByte(value.readerIndex()) : 0);
                return;
            }
            int slot = StateRecords.slot(key);
            entries.add(new Entry(StateRecords.name(key), slot, value, offset));
            if (slot < 0) {
                lastWholeOffsets.put(key, offset);
            }
        }

        @Override
        public void endOfRead() {
            counters.replayed.add(entries.size());
            for (Entry entry : entries) {
                if (entry.slot < 0
                        || entry.offset > lastWholeOffsets.getOrDefault(entry.name, -1L)) {
                    apply(entry);
                }
                shard.end = entry.offset + 1;
                if (sleeping != null) {
                    sleeping.replayed(shard, partition);
                }
            }
            entries.clear();
            lastWholeOffsets.clear();
        }

        private void apply(Entry entry) {
            if (sleeping != null) {
                // load the state before it changes
                sleeping.with(shard, entry.name, state -> state);
            }
            shard.lock.lock();
            try {
                replay(shard, losses, entry.name, entry.slot, entry.value, entry.offset);
            } finally {
                shard.lock.unlock();
            }
        }
    }

    private void replay(
            Shard<V> shard,
            ReplayLosses losses,
            String key,
            int slot,
            @Nullable ByteBuf value,
            long offset) {
        if (slot < 0) {
            states.apply(
                    shard, key, value == null ? null : StateRecords.whole(value), 0, slot, offset);
            losses.sound(key);
        } else if (value != null) {
            replayChange(shard, losses, key, slot, value, offset);
        }
    }

    /**
     * Applies a change only if it directly follows the previous one. Otherwise the state is
     * dropped.
     */
    private void replayChange(
            Shard<V> shard, ReplayLosses losses, String key, int slot, ByteBuf value, long offset) {
        long number = StateRecords.number(value);
        ByteBuf change = StateRecords.change(value);
        if (number == 1 && codec.begins(change)) {
            states.remove(shard, key);
        } else if (numberOf(states.unpack(shard, key)) + 1 != number
                || !shard.states.containsKey(key)) {
            states.remove(shard, key);
            losses.missing(key);
            return;
        }
        states.apply(shard, key, change, number, slot, offset);
        losses.sound(key);
    }

    private long numberOf(@Nullable V state) {
        return state instanceof IncrementalState folded ? folded.number : 0;
    }

    /**
     * Reloads a shard whose log was truncated to its durable end and reopened, because the states
     * in memory may include lost events.
     */
    void reload(Shard<V> shard) {
        shard.epoch = -1;
        states.clear(shard);
        LOG.warn(
                "Reloading shard {} of {} because its log failed and was reopened",
                shard.index,
                log.name());
        services.scheduler()
                .execute(
                        () -> {
                            onReload.accept(shard);
                            readAgain(shard);
                        });
    }

    /**
     * Retries the load until it succeeds. Otherwise the shard's states would be unavailable until a
     * restart.
     */
    private void readAgain(Shard<V> shard) {
        load(shard)
                .whenComplete(
                        (read, failed) -> {
                            if (failed == null) {
                                afterReload.accept(shard);
                            } else {
                                states.clear(shard);
                                services.scheduler()
                                        .schedule(() -> readAgain(shard), RELOAD_RETRY_NANOS);
                            }
                        });
    }

    /** Sets the callbacks that run before and after a shard is reloaded. */
    void onReload(Consumer<Shard<V>> before, Consumer<Shard<V>> after) {
        onReload = before;
        afterReload = after;
    }
}
