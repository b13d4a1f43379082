// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.partition.TieredLog;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/**
 * Schedules and runs the cycles. A cycle uploads what is due and claims a new epoch. While the
 * rounds continue, it then writes a backup, checks the claim and sweeps. A cycle that fails still
 * deletes what it can, because the cause may be a full store or disk. Thread-safe.
 */
final class Cycles {
    private static final Logger LOG = LoggerFactory.getLogger(Cycles.class);
    private static final long MIN_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long MAX_CLAIM_RETRY_NANOS = TimeUnit.SECONDS.toNanos(8);

    /** Finds the objects of puts that completed after they had failed. */
    private static final long FULL_LISTING_NANOS = TimeUnit.DAYS.toNanos(1);

    /** Backups pause compaction, so they may take only a tenth of the time. */
    private static final int BACKUP_SPACING = 10;

    private enum Trigger {
        TIMER,
        SYNC,
        /** A take-over or a rebuild, which begins a grace period. */
        REPAIR
    }

    /** One cycle. Its steps use the fields one after the other. */
    private static final class Cycle {
        final Trigger trigger;
        final Tasks.Step opening;
        final @Nullable LostRecords lost;
        final AtomicLong deleted = new AtomicLong();
        final CompletableFuture<Long> result = new CompletableFuture<>();
        boolean hasClaimed;

        /** True until the cycle continues beside the rounds. */
        boolean awaitsRound = true;

        @Nullable Throwable openingFailure;

        Cycle(Trigger trigger, Tasks.Step opening, @Nullable LostRecords lost) {
            this.lost = lost;
            this.trigger = trigger;
            this.opening = opening;
        }
    }

    private final TierEnvironment environment;
    private final RemoteAccess access;
    private final Clock clock;
    private final Tasks tasks;
    private final Garbage garbage;
    private final Claims claims;
    private final Rounds rounds;
    private final GracePeriod grace;
    private final PackDeletion packs;
    private final AtomicReference<@Nullable Cycle> requested = new AtomicReference<>();
    private final AtomicBoolean keepsObjects = new AtomicBoolean();
    private volatile boolean closed;
    private volatile @Nullable Cycle current;
    private volatile @Nullable String failure;
    private volatile long dueNanos;
    private volatile List<String> warnings = List.of();

    // Used by the steps of a cycle, one after the other.
    private boolean failedToClaim;
    private long startNanos;
    private long retryNanos;
    private long fullListingNanos;
    private long makeRoomNanos;
    private long backupNanos;
    private long backupVersion;

    Cycles(
            TierEnvironment environment,
            Garbage garbage,
            Claims claims,
            Rounds rounds,
            GracePeriod grace,
            PackDeletion packs) {
        this.packs = packs;
        this.environment = environment;
        this.access = environment.access();
        this.clock = environment.clock();
        this.tasks = environment.tasks();
        this.garbage = garbage;
        this.claims = claims;
        this.rounds = rounds;
        this.grace = grace;
        this.dueNanos = clock.nanoTime();
        this.startNanos = dueNanos;
        this.fullListingNanos = dueNanos;
        this.makeRoomNanos = dueNanos;
    }

    /** Requests a cycle that ends the grace period. The result is the number of deleted objects. */
    CompletionStage<Long> sync(@Nullable LostRecords lost) {
        return request(new Cycle(Trigger.SYNC, this::claimOrVerify, lost));
    }

    /** Requests the timer's next cycle now. */
    CompletionStage<Long> early(@Nullable LostRecords lost) {
        return request(new Cycle(Trigger.TIMER, this::claimOrVerify, lost));
    }

    /**
     * Requests a cycle whose first step claims the store, while no upload or sweep is in progress.
     */
    CompletionStage<Long> repair(Tasks.Step opening, @Nullable LostRecords lost) {
        return request(new Cycle(Trigger.REPAIR, opening, lost));
    }

    private CompletionStage<Long> request(Cycle cycle) {
        if (!requested.compareAndSet(null, cycle)) {
            throw new RefusedException(Reason.BUSY, "another sync is waiting");
        }
        if (closed) {
            cancel(cycle);
        }
        return cycle.result;
    }

    /** Has later sweeps keep the objects of logs, until the result is closed. */
    Registration keepObjects() {
        if (!keepsObjects.compareAndSet(false, true)) {
            throw new RefusedException(Reason.BUSY, "another check or rebuild is in progress");
        }
        return () -> keepsObjects.set(false);
    }

    /**
     * Begins a cycle if one is due. The result never fails, because roots must follow their logs
     * even without the store.
     */
    CompletionStage<?> beforeRound() {
        if (current != null) {
            return Tasks.done();
        }
        Cycle request = requested.getAndSet(null);
        boolean lostClaim = claims.held() == null && !failedToClaim;
        if (request == null && !lostClaim && clock.nanoTime() - startNanos < 0) {
            return Tasks.done();
        }
        Cycle cycle =
                request == null ? new Cycle(Trigger.TIMER, this::claimOrVerify, null) : request;
        current = cycle;
        return tasks.inOrder(() -> open(cycle), () -> flushIfNeeded(cycle))
                .exceptionally(
                        cause -> {
                            cycle.openingFailure = cause;
                            if (cycle.trigger == Trigger.SYNC) {
                                rounds.requestFlush(); // It applies retention.
                            }
                            return false;
                        });
    }

    private CompletionStage<?> open(Cycle cycle) throws IOException {
        access.tier();
        return cycle.opening.run();
    }

    private CompletionStage<?> claimOrVerify() throws IOException {
        if (claims.held() == null) {
            return claims.claim();
        }
        claims.verify();
        return Tasks.done();
    }

    private boolean endsGrace(Cycle cycle) {
        return cycle.trigger == Trigger.SYNC || grace.hasExpired();
    }

    private CompletionStage<?> flushIfNeeded(Cycle cycle) {
        if (cycle.trigger != Trigger.TIMER
                || grace.hasExpired()
                || clock.nanoTime() - fullListingNanos >= 0) {
            fullListingNanos = clock.nanoTime() + FULL_LISTING_NANOS;
            garbage.addPrefix(StoreKeys.LOGS);
            warnings = access.store().warnings();
            warnings.forEach(it -> LOG.warn("Check the object store: {}", it));
        }
        if (!garbage.isEmpty()
                || grace.areSavedRootsDue()
                || packs.isDue()
                || backupVersion != environment.owner().backupVersion()) {
            packs.mark();
            rounds.skipLost(cycle.lost);
            rounds.requestFlush();
        } else {
            end(cycle, null);
        }
        return Tasks.done();
    }

    /**
     * Claims the next epoch once the uploads are done, and starts the rest of the cycle. The result
     * never fails.
     */
    CompletionStage<?> afterRound(@Nullable Throwable roundFailure) {
        Cycle cycle = current;
        if (cycle == null || !cycle.awaitsRound) {
            return Tasks.done();
        }
        Throwable cause = cycle.openingFailure == null ? roundFailure : cycle.openingFailure;
        if (cause == null && claims.held() != null && !rounds.isFlushed()) {
            return Tasks.done();
        }
        cycle.awaitsRound = false;
        rounds.skipLost(null);
        if (cause != null) {
            finish(cycle, cause);
            return Tasks.done();
        }
        Garbage.Candidates candidates = garbage.take();
        boolean endsGrace = endsGrace(cycle) && candidates.prefixes().contains(StoreKeys.LOGS);
        return tasks.inOrder(
                        claims::claim,
                        () -> {
                            Claims.Claim claim = claims.requireHeld();
                            cycle.hasClaimed = true;
                            var _ =
                                    tasks.inOrder(
                                                    () -> grace.review(endsGrace),
                                                    () -> backUp(claim),
                                                    () -> sweep(cycle, claim, candidates))
                                            .whenComplete((_, failed) -> finish(cycle, failed));
                            return Tasks.done();
                        })
                .exceptionally(
                        failed -> {
                            finish(cycle, failed);
                            return false;
                        });
    }

    private CompletionStage<?> backUp(Claims.Claim claim) throws IOException {
        long beginNanos = clock.nanoTime();
        backupVersion = environment.owner().backupVersion();
        if (grace.alarm() != null) {
            return Tasks.done(); // A restore must find the original's backup.
        }
        return environment
                .owner()
                .backUp(claim.epoch())
                .thenRun(() -> backupNanos = clock.nanoTime() - beginNanos);
    }

    private CompletionStage<?> sweep(Cycle cycle, Claims.Claim claim, Garbage.Candidates candidates)
            throws IOException {
        claims.verify();
        var sweep = new Sweep(access, claim, cycle.deleted);
        sweep.deleteBackups();
        if (keepsObjects.get()) {
            garbage.addPrefix(StoreKeys.LOGS);
            return Tasks.done();
        }
        sweep.deleteOrphans(candidates);
        if (rounds.problem() == null) {
            access.store().clearOutages();
        }
        return packs.sweep(sweep, claim)
                .thenCompose(_ -> tasks.inOrder(() -> grace.sweepBySavedRoots(sweep)));
    }

    /**
     * A single failure makes no room, because that takes the deleted records from the newest
     * backup.
     */
    private void finish(Cycle cycle, @Nullable Throwable cause) {
        boolean wantsRoom =
                cycle.trigger == Trigger.SYNC
                        || (cycle.trigger == Trigger.TIMER
                                && failure != null
                                && clock.nanoTime() - makeRoomNanos >= 0);
        if (cause == null
                || !wantsRoom
                || closed
                || claims.isGraceDue()
                || !access.store().isWritable()) {
            end(cycle, cause);
            return;
        }
        makeRoomNanos = clock.nanoTime() + environment.cycleNanos();
        var _ =
                tasks.inOrder(() -> grace.review(endsGrace(cycle)), () -> makeRoom(cycle))
                        .whenComplete(
                                (_, failed) -> {
                                    if (failed != null) {
                                        LOG.debug(
                                                "Cannot delete objects after a failed cycle",
                                                failed);
                                    }
                                    end(cycle, cause);
                                });
    }

    private CompletionStage<?> makeRoom(Cycle cycle) throws IOException {
        claims.verify();
        if (!keepsObjects.get()) {
            Set<String> compacted =
                    environment.logs().tieredLogs().stream()
                            .filter(TieredLog::isCompactedInStore)
                            .map(StoreKeys::ofLog)
                            .collect(Collectors.toSet());
            Claims.Claim latest = claims.latest();
            var sweep = new Sweep(access, latest, cycle.deleted);
            sweep.deleteWithoutNewBackup(compacted);
            packs.mark();
            return packs.sweep(sweep, latest);
        }
        return Tasks.done();
    }

    private void end(Cycle cycle, @Nullable Throwable cause) {
        String reason = cause == null ? null : describe(cause);
        failedToClaim = cause != null && !cycle.hasClaimed;
        if (cause == null) {
            retryNanos = 0;
            startNanos =
                    clock.nanoTime()
                            + Math.max(environment.cycleNanos(), BACKUP_SPACING * backupNanos);
            dueNanos = startNanos;
            if (cycle.lost != null || cycle.trigger == Trigger.REPAIR) {
                access.clearReadFault();
            }
        } else {
            garbage.addPrefix(StoreKeys.LOGS);
            retryNanos =
                    Math.min(
                            2 * retryNanos + MIN_RETRY_NANOS,
                            failedToClaim ? MAX_CLAIM_RETRY_NANOS : environment.cycleNanos());
            startNanos = clock.nanoTime() + retryNanos;
            if (!closed && failure == null) {
                LOG.warn(
                        "Cannot update the object store; retrying. {}",
                        reason,
                        Tasks.ifUnexpected(cause));
            }
        }
        failure = reason;
        current = null;
        String problem = reason == null ? rounds.problem() : reason;
        long deleted = cycle.deleted.get();
        if (problem == null) {
            cycle.result.complete(deleted);
            return;
        }
        cycle.result.completeExceptionally(
                new RefusedException(
                        cause != null && Stages.cause(cause) instanceof RefusedException refused
                                ? refused.refusal().reason()
                                : Reason.REMOTE_UNAVAILABLE,
                        deleted == 0
                                ? problem
                                : problem + ". " + deleted + " objects were deleted nevertheless"));
    }

    /**
     * A backup that cannot read a pack gets only the refusal for clients, which does not name it.
     */
    private String describe(Throwable cause) {
        String readFault = access.readFault();
        return readFault != null
                        && Stages.cause(cause) instanceof RefusedException refused
                        && refused.refusal().reason() == Reason.REMOTE_UNAVAILABLE
                ? readFault
                : Tasks.describe(cause);
    }

    /** Returns why the last cycle has failed, or null. */
    @Nullable String failure() {
        return failure;
    }

    /** Returns the time at which the cycle after the last successful one was due. */
    long dueNanos() {
        return dueNanos;
    }

    /** Returns the store's warnings at the last full listing. */
    List<String> warnings() {
        return warnings;
    }

    void close() {
        closed = true;
        cancel(requested.get());
        cancel(current);
    }

    private static void cancel(@Nullable Cycle pending) {
        if (pending != null) {
            pending.result.completeExceptionally(
                    new RefusedException(Reason.SHUTTING_DOWN, "this node is stopping"));
        }
    }
}
