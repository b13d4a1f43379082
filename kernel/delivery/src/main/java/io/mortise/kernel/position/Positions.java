// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.position;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.runtime.Stages;
import io.mortise.kernel.state.StateCounters;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Remedy;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A durable store of named positions. Each name maps string keys to string values, whose format the
 * writer defines. A name has one writer at a time: {@link #begin} assigns it an epoch, and writes
 * with earlier epochs are refused. The topic is created on first use. Thread-safe and non-blocking.
 * Stages complete when a change is durable, or fail with a {@link RefusedException}, in which case
 * the change may or may not have been stored.
 */
public final class Positions {
    /** The internal topic that stores the positions. */
    static final String TOPIC = "__mortise_positions";

    private final DeliveryServices services;
    private final StateLog<PositionState> log;
    private final TransactionMarkerWriter ends;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable CompletableFuture<Void> opened;

    public Positions(DeliveryServices services, StateCounters counters) {
        this.services = services;
        this.log = new StateLog<>(TOPIC, new PositionEvents(), services, counters);
        this.ends = new TransactionMarkerWriter(services);
    }

    /** Returns the log that a passive node may follow before {@link #start}. */
    public StateLog<?> stateLog() {
        return log;
    }

    /**
     * Loads the stored positions, and ends the transactions that a crash left open. The stage
     * completes when all positions are loaded.
     */
    public CompletionStage<Void> start() {
        boolean any = services.topics().find(TenantId.DEFAULT, TOPIC) != null;
        return any
                ? opened().thenRun(() -> log.eachKey(this::endAll))
                : CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Void> opened() {
        lock.lock();
        try {
            CompletableFuture<Void> known = opened;
            if (known == null || mayBeTriedAgain(known)) {
                Scheduler scheduler = services.scheduler();
                known =
                        log.open() // may complete on another component's thread
                                .thenRunAsync(() -> {}, scheduler::execute)
                                .toCompletableFuture();
                opened = known;
            }
            return known;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns true if opening failed with a retriable error. An unreadable log is not retried; its
     * cause has been logged.
     */
    private static boolean mayBeTriedAgain(CompletableFuture<Void> opening) {
        if (!opening.isCompletedExceptionally()) {
            return false;
        }
        Throwable failed = opening.exceptionNow();
        Throwable cause = Stages.cause(failed);
        return cause instanceof RefusedException refused
                && refused.refusal().remedy() == Remedy.RETRY_LATER;
    }

    /**
     * Registers a new writer for a name, and fences earlier writers.
     *
     * @return an epoch greater than any that the name has had, even if it was deleted in between
     */
    public CompletionStage<Long> begin(TenantId tenant, String name) {
        var given = new long[1];
        return change(
                        tenant,
                        name,
                        state -> {
                            long earlier = state == null ? 0 : state.epoch;
                            given[0] = Math.max(earlier + 1, services.clock().wallMillis());
                            return PositionEvents.begun(given[0]);
                        })
                .thenApply(
                        durable -> {
                            endAll(StateLog.key(tenant, name));
                            return given[0];
                        });
    }

    /** Ends the transactions of all producers of a key, which no longer have a writer. */
    private void endAll(String key) {
        List<Long> left =
                log.with(
                        key,
                        state -> state == null ? List.of() : List.copyOf(state.producers.keySet()));
        left.forEach(producerId -> ends.endAll(this, key, producerId));
    }

    /**
     * Returns the positions stored under a name, or an empty map if there are none.
     *
     * @throws RefusedException if the positions are not loaded yet
     */
    public Map<String, String> read(TenantId tenant, String name) {
        return read(tenant, name, _ -> true);
    }

    /** As {@link #read(TenantId, String)}, but copies only the positions whose keys match. */
    public Map<String, String> read(TenantId tenant, String name, Predicate<String> keys) {
        String key = StateLog.key(tenant, name);
        if (services.topics().find(TenantId.DEFAULT, TOPIC) == null) {
            return Map.of();
        }
        if (!log.readable(key)) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "the positions of " + name + " have not been loaded yet; retry later");
        }
        return log.with(key, state -> state == null ? Map.of() : copy(state, keys));
    }

    /** Avoids {@link Map#copyOf}, whose linear probing is slow for many similar keys. */
    private static Map<String, String> copy(PositionState state, Predicate<String> keys) {
        Map<String, String> copy = new HashMap<>();
        state.texts.forEach(
                (key, text) -> {
                    if (keys.test(key)) {
                        copy.put(key, text);
                    }
                });
        return Collections.unmodifiableMap(copy);
    }

    /**
     * Opens the chunks of a name for its writer.
     *
     * @param epoch as for {@link #write}
     */
    public ChunkStore chunks(TenantId tenant, String name, long epoch) {
        return new ChunkStore(this, log, StateLog.key(tenant, name), epoch);
    }

    /** Estimates the heap that all positions and chunks take. */
    public long heapBytes() {
        return log.tally(PositionEvents.HEAP_TALLY);
    }

    /**
     * Reads the positions for their writer, also after a failure. Every earlier write is either
     * included in the result or will never take effect.
     *
     * @param epoch as for {@link #write}
     */
    public CompletionStage<Map<String, String>> readSettled(
            TenantId tenant, String name, long epoch) {
        var texts = new AtomicReference<>(Map.<String, String>of());
        return change(
                        tenant,
                        name,
                        state -> {
                            check(state, name, epoch);
                            texts.set(state == null ? Map.of() : copy(state, _ -> true));
                            return PositionEvents.written(Map.of());
                        })
                .thenApply(settled -> texts.get());
    }

    /**
     * Changes positions atomically.
     *
     * @param epoch the epoch from {@link #begin}; the write is refused with FENCED_EPOCH if it is
     *     not the latest
     * @param changes the new values; a null value removes its key
     */
    public CompletionStage<Void> write(
            TenantId tenant,
            String name,
            long epoch,
            Map<String, ? extends @Nullable String> changes) {
        return change(
                tenant,
                name,
                state -> {
                    check(state, name, epoch);
                    return PositionEvents.written(changes);
                });
    }

    /** Throws if the name was deleted or has a writer with a later epoch. */
    static void check(@Nullable PositionState state, String name, long epoch) {
        if (state == null || state.epoch != epoch) {
            throw new RefusedException(
                    Reason.FENCED_EPOCH,
                    "cannot write the positions of "
                            + name
                            + ": a newer writer has taken over, or they were deleted");
        }
    }

    /**
     * Deletes the positions and chunks of a name. Later writes of its current writer are refused.
     */
    public CompletionStage<Void> delete(TenantId tenant, String name) {
        return services.topics().find(TenantId.DEFAULT, TOPIC) == null
                ? CompletableFuture.completedFuture(null)
                : change(tenant, name, Positions::forgotten)
                        .thenRun(() -> endAll(StateLog.key(tenant, name)))
                        .thenCompose(_ -> deleteChunks(StateLog.key(tenant, name)));
    }

    private CompletionStage<Void> deleteChunks(String owner) {
        return CompletableFuture.allOf(
                ChunkStore.bucketsOf(owner).stream()
                        .filter(bucket -> log.with(bucket, Objects::nonNull))
                        .map(bucket -> change(bucket, _ -> null).toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Returns the event that deletes a name. The state of its producers is kept, because their open
     * transactions must still be ended.
     */
    private static @Nullable ByteBuf forgotten(@Nullable PositionState state) {
        return state == null || state.producers.isEmpty() ? null : PositionEvents.emptied(state);
    }

    /** Returns the random id of the topic that stores the positions. Call {@link #begin} first. */
    public TopicId id() {
        return Objects.requireNonNull(services.topics().find(TenantId.DEFAULT, TOPIC)).id();
    }

    Scheduler scheduler() {
        return services.scheduler();
    }

    TransactionMarkerWriter ends() {
        return ends;
    }

    private CompletionStage<Void> change(
            TenantId tenant,
            String name,
            Function<@Nullable PositionState, @Nullable ByteBuf> next) {
        return change(StateLog.key(tenant, name), next);
    }

    /**
     * Atomically computes an event from the state of a key and appends it.
     *
     * @param next returns the event, or null to delete the key; an exception from it fails the
     *     stage
     */
    CompletionStage<Void> change(
            String key, Function<@Nullable PositionState, @Nullable ByteBuf> next) {
        var durable = new CompletableFuture<Void>();
        return opened().thenCompose(
                        open -> {
                            append(key, next, durable);
                            return durable;
                        });
    }

    private void append(
            String key,
            Function<@Nullable PositionState, @Nullable ByteBuf> next,
            CompletableFuture<Void> durable) {
        try {
            Refusal refusal =
                    log.change(key, next, services.scheduler()::execute, it -> end(durable, it));
            if (refusal != null && refusal.reason() == Reason.BUSY) {
                log.onCapacity(
                        key, services.scheduler()::execute, () -> append(key, next, durable));
            } else if (refusal != null) {
                end(durable, refusal);
            }
        } catch (RefusedException refused) {
            durable.completeExceptionally(refused);
        }
    }

    private static void end(CompletableFuture<Void> durable, @Nullable Refusal refusal) {
        if (refusal == null) {
            durable.complete(null);
        } else {
            durable.completeExceptionally(refusal.asException());
        }
    }
}
