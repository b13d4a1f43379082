// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.position;

import io.mortise.kernel.delivery.DeliveryServices;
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

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * Durable named positions: texts by text key, in the words of whoever keeps them. One at a time
 * writes under a name: {@link #begin} gives it an epoch, and what earlier ones write is refused.
 * The topic is made when the first name begins. Any thread; nothing blocks. Stages complete when a
 * change is durable, or fail with a {@link RefusedException}; then it is not known whether the
 * change is there.
 */
public final class Positions {
    /** The topic that keeps them. */
    static final String TOPIC = "__mortise_positions";

    private final DeliveryServices services;
    private final StateLog<PositionState> log;
    private final TransactionEnds ends;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable CompletableFuture<Void> opened;

    public Positions(DeliveryServices services, StateCounters counters) {
        this.services = services;
        this.log = new StateLog<>(TOPIC, new PositionEvents(), services, counters);
        this.ends = new TransactionEnds(services);
    }

    /**
     * Reads what there is, and ends the transactions that a crash left open. Completes when all
     * positions are there.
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
                        log.open() // completes on a thread that is not ours
                                .thenRunAsync(() -> {}, scheduler::execute)
                                .toCompletableFuture();
                opened = known;
            }
            return known;
        } finally {
            lock.unlock();
        }
    }

    /** Not where the log itself cannot be read: the operator was told why. */
    private static boolean mayBeTriedAgain(CompletableFuture<Void> opening) {
        if (!opening.isCompletedExceptionally()) {
            return false;
        }
        Throwable failed = opening.exceptionNow();
        Throwable cause = failed instanceof CompletionException ? failed.getCause() : failed;
        return cause instanceof RefusedException refused
                && refused.refusal().remedy() == Remedy.RETRY_LATER;
    }

    /**
     * Begins to write under a name.
     *
     * @return an epoch above all that the name ever had, though it was deleted in between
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

    /** Nobody writes in the name of those producers any more. */
    private void endAll(String key) {
        List<Long> left =
                log.with(
                        key,
                        state -> state == null ? List.of() : List.copyOf(state.producers.keySet()));
        left.forEach(producerId -> ends.endAll(this, key, producerId));
    }

    /**
     * What is written under a name; empty if nothing is.
     *
     * @throws RefusedException it is not known now
     */
    public Map<String, String> read(TenantId tenant, String name) {
        String key = StateLog.key(tenant, name);
        if (services.topics().find(TenantId.DEFAULT, TOPIC) == null) {
            return Map.of();
        }
        if (!log.readable(key)) {
            throw new RefusedException(
                    Reason.NOT_READY, "the positions of " + name + " are not read yet");
        }
        return log.with(key, state -> state == null ? Map.of() : Map.copyOf(state.texts));
    }

    /**
     * The same for who writes them, after a failure, too: what it wrote before is there, or will
     * never be.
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
                            texts.set(state == null ? Map.of() : Map.copyOf(state.texts));
                            return PositionEvents.written(Map.of());
                        })
                .thenApply(settled -> texts.get());
    }

    /**
     * Changes texts, all or none.
     *
     * @param epoch that {@link #begin} gave; refused as FENCED_EPOCH if it is not the last one
     * @param changes null takes a text away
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

    /** Throws if somebody with a later epoch writes under the name. */
    static void check(@Nullable PositionState state, String name, long epoch) {
        if (state == null || state.epoch != epoch) {
            throw new RefusedException(
                    Reason.FENCED_EPOCH,
                    "somebody else writes the positions of " + name + " by now");
        }
    }

    /** Forgets a name; who writes under it is refused from then on. */
    public CompletionStage<Void> delete(TenantId tenant, String name) {
        return services.topics().find(TenantId.DEFAULT, TOPIC) == null
                ? CompletableFuture.completedFuture(null)
                : change(tenant, name, Positions::forgotten)
                        .thenRun(() -> endAll(StateLog.key(tenant, name)));
    }

    /** What a crash left open still has to be ended. */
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

    TransactionEnds ends() {
        return ends;
    }

    private CompletionStage<Void> change(
            TenantId tenant,
            String name,
            Function<@Nullable PositionState, @Nullable ByteBuf> next) {
        return change(StateLog.key(tenant, name), next);
    }

    /**
     * Appends what follows from the state of a key, with nothing in between.
     *
     * @param next answers null to delete it; what it throws fails the stage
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
