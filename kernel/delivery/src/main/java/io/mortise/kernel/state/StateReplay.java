// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.state;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.kernel.state.StateLog.Shard;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Remedy;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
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
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Loads the states of a {@link StateLog} from its topic: at startup, after a log has failed, and
 * step by step on a passive node.
 */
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

    private static final Refusal OVERTAKEN =
            new Refusal(Reason.NOT_READY, "compaction has removed records that were not read yet");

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
        read(
                shard,
                partition,
                Visibility.SEQUENCED,
                () -> null,
                (losses, failure) -> loaded(shard, epoch, losses, done, failure));
    }

    /**
     * Applies the committed records that a passive node has not read yet. The shard's epoch stays
     * unknown, so nothing can be appended. After a failure the shard has no states.
     *
     * @param objection returns a reason to stop reading, or null
     * @param done receives the failure, or null
     */
    void follow(
            Shard<V> shard,
            Partition replica,
            Supplier<@Nullable Refusal> objection,
            Consumer<@Nullable Refusal> done) {
        read(
                shard,
                replica,
                Visibility.COMMITTED,
                objection,
                (losses, failure) -> {
                    Refusal refusal =
                            failure == null && losses.hasDamage()
                                    ? new Refusal(Reason.CORRUPT, "its log is damaged")
                                    : failure;
                    if (refusal == null) {
                        shard.followed = losses;
                        states.pruneFading(shard);
                    } else {
                        states.clear(shard);
                    }
                    done.accept(refusal);
                });
    }

    /** Returns true if a follower has applied all committed records of a shard. */
    boolean isCurrent(Shard<V> shard, Partition replica) {
        return shard.followed != null && shard.end == replica.highWatermark();
    }

    /** Writes the states that a follower has changed to the index, if there is one. May block. */
    void flushFollowed(Shard<V> shard, Partition replica) {
        if (sleeping != null && shard.followed != null) {
            sleeping.flush(shard, replica);
        }
    }

    /** Removes the states that a follower has loaded. */
    void unfollow(Shard<V> shard) {
        states.clear(shard);
    }

    /**
     * Reads a shard from the offset that a follower or the index has reached, or else from its
     * beginning.
     */
    private void read(
            Shard<V> shard,
            Partition partition,
            Visibility sees,
            Supplier<@Nullable Refusal> objection,
            BiConsumer<ReplayLosses, @Nullable Refusal> done) {
        if (shard.followed != null && shard.end > partition.logEndOffset()) {
            states.clear(shard);
        }
        ReplayLosses earlier = shard.followed;
        shard.followed = null;
        ReplayLosses losses = earlier == null ? new ReplayLosses() : earlier;
        boolean resumes = earlier != null;
        try {
            if (earlier == null) {
                long checkpoint = sleeping == null ? -1 : sleeping.begin(shard, partition);
                resumes = checkpoint >= 0;
                shard.end = resumes ? checkpoint : partition.logStartOffset();
            }
        } catch (IOException | UncheckedIOException | IllegalStateException e) {
            String problem = "its state index is unreadable: " + e;
            done.accept(losses, new Refusal(Reason.STORAGE_FAILED, problem));
            return;
        }
        long end =
                sees == Visibility.COMMITTED ? partition.highWatermark() : partition.logEndOffset();
        var records = new Records(shard, partition, losses, resumes, objection);
        new LogScan(
                        partition,
                        services.scheduler(),
                        shard.end,
                        records,
                        (from, to) -> lost(shard, losses, from, to),
                        failure -> done.accept(losses, records.finish(end, failure)),
                        sees)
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
            @Nullable Refusal refusal) {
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

        private final Supplier<@Nullable Refusal> objection;

        /**
         * True if the read continues an earlier one or the index's checkpoint. A gap in its offsets
         * may then have held a tombstone for a state that is loaded.
         */
        private final boolean resumes;

        private long nextOffset;
        private @Nullable Refusal failure;

        Records(
                Shard<V> shard,
                Partition partition,
                ReplayLosses losses,
                boolean resumes,
                Supplier<@Nullable Refusal> objection) {
            this.shard = shard;
            this.partition = partition;
            this.losses = losses;
            this.resumes = resumes;
            this.objection = objection;
            this.nextOffset = shard.end;
        }

        @Override
        public @Nullable Refusal failure() {
            return failure == null ? objection.get() : failure;
        }

        /** Ends a scan that had to reach {@code end}, and returns its failure or null. */
        @Nullable Refusal finish(long end, @Nullable Refusal ofScan) {
            Refusal result = ofScan == null && resumes && nextOffset < end ? OVERTAKEN : ofScan;
            if (result == null) {
                shard.end = Math.max(shard.end, end);
                return losses.unreadable();
            }
            if (sleeping != null && result.equals(OVERTAKEN)) {
                sleeping.discard(shard);
            }
            return result;
        }

        @Override
        public void record(
                @Nullable String key, @Nullable ByteBuf value, RecordCursor record, long offset) {
            if (resumes && offset != nextOffset) {
                failure = OVERTAKEN;
            }
            nextOffset = offset + 1;
            shard.readEpoch = record.leaderEpoch();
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
            try {
                if (failure == null) {
                    applyEntries();
                }
            } catch (RuntimeException e) {
                LOG.debug("Cannot apply a record of shard {} of {}", shard.index, log.name(), e);
                failure = new Refusal(Reason.INTERNAL_ERROR, "a record cannot be applied: " + e);
            }
            entries.clear();
            lastWholeOffsets.clear();
        }

        private void applyEntries() {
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
