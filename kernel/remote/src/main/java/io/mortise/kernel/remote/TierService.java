// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.RemoteClaims;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TopicId;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Runs the active node's tasks for the object store: rounds of uploads, and cycles. A cycle uploads
 * what is due and claims a new epoch. While the rounds continue, it then writes a backup, checks
 * the claim and sweeps. Thread-safe.
 */
public final class TierService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TierService.class);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long MAX_CLAIM_RETRY_NANOS = TimeUnit.SECONDS.toNanos(8);

    /** Finds the objects of puts that completed after they had failed. */
    private static final long FULL_LISTING_NANOS = TimeUnit.DAYS.toNanos(1);

    /**
     * The previous owner of the store may be alive, and have no other copy of its newest objects.
     */
    private static final long TAKE_OVER_GRACE_MILLIS = TimeUnit.DAYS.toMillis(1);

    /** Backups pause compaction, so they may take only a tenth of the time. */
    private static final int BACKUP_SPACING = 10;

    private enum Trigger {
        TIMER,
        SYNC,
        TAKE_OVER
    }

    private record Cycle(Trigger trigger, CompletableFuture<Long> deletedObjects) {}

    private final TierEnvironment environment;
    private final RemoteAccess access;
    private final Clock clock;
    private final Tasks tasks;
    private final Garbage garbage = new Garbage();
    private final Claims claims;
    private final Rounds rounds;
    private final Registration deletions;
    private final AtomicReference<@Nullable Cycle> requested = new AtomicReference<>();
    private final AtomicBoolean checking = new AtomicBoolean();
    private volatile boolean closed;
    private volatile @Nullable Cycle cycle;
    private volatile @Nullable String cycleFailure;
    private volatile long dueNanos;
    private volatile List<String> warnings = List.of();

    // Used by the steps of a cycle, one after the other.
    private boolean flushing;
    private boolean beganBackup;
    private long startNanos;
    private long retryNanos;
    private long fullListingNanos;
    private long backupNanos;
    private long backupVersion;

    /** Starts the tasks, which wait until the broker has recovered its queues and sessions. */
    public TierService(TierEnvironment environment) {
        this.environment = environment;
        this.access = environment.access();
        this.clock = environment.clock();
        this.tasks = environment.tasks();
        this.claims = new Claims(access, tasks, environment.random());
        this.rounds = new Rounds(environment, claims, garbage);
        this.dueNanos = clock.nanoTime();
        this.startNanos = dueNanos;
        this.fullListingNanos = dueNanos;
        this.deletions =
                access.metadata()
                        .onChange(
                                (_, _, records) -> {
                                    for (MetadataRecord record : records) {
                                        if (record instanceof MetadataRecord.TopicDeleted deleted) {
                                            garbage.addPrefix(
                                                    StoreKeys.ofTopic(new TopicId(deleted.id())));
                                        }
                                    }
                                });
        environment.scheduler().execute(this::tick);
    }

    private boolean isReady() {
        return environment.owner().isRecovered()
                && access.metadata().featureLevel().includes(FeatureLevel.REMOTE_STORAGE);
    }

    private void tick() {
        if (closed) {
            return;
        }
        if (!isReady()) {
            environment.scheduler().schedule(this::tick, TICK_NANOS);
            return;
        }
        var _ =
                tasks.inOrder(this::beginCycleIfDue, rounds::run, this::claimIfFlushed)
                        .whenComplete(
                                (_, failure) -> {
                                    if (failure != null && flushing) {
                                        flushing = false;
                                        endCycle(0, failure);
                                    } else if (failure != null
                                            && !closed
                                            && Tasks.ifUnexpected(failure) != null) {
                                        LOG.error(
                                                "A round of uploads has failed; retrying", failure);
                                    }
                                    if (!closed) {
                                        environment
                                                .scheduler()
                                                .schedule(
                                                        this::tick,
                                                        failure == null && rounds.worked()
                                                                ? 0
                                                                : TICK_NANOS);
                                    }
                                });
    }

    private CompletionStage<?> beginCycleIfDue() {
        if (cycle != null) {
            return Tasks.done();
        }
        Cycle request = requested.getAndSet(null);
        boolean lostClaim = claims.held() == null && cycleFailure == null;
        if (request == null && !lostClaim && clock.nanoTime() - startNanos < 0) {
            return Tasks.done();
        }
        Cycle next =
                request == null ? new Cycle(Trigger.TIMER, new CompletableFuture<>()) : request;
        cycle = next;
        beganBackup = false;
        // The round follows even without the store, because roots must follow their logs.
        return tasks.inOrder(() -> open(next.trigger), () -> flushIfNeeded(next.trigger))
                .exceptionally(
                        failure -> {
                            endCycle(0, failure);
                            return false;
                        });
    }

    private CompletionStage<?> open(Trigger trigger) throws IOException {
        access.tier();
        if (trigger == Trigger.TAKE_OVER) {
            return claims.takeOver(clock.wallMillis());
        }
        if (claims.held() == null) {
            return claims.claim();
        }
        claims.verify();
        return Tasks.done();
    }

    private CompletionStage<?> flushIfNeeded(Trigger trigger) {
        if (trigger != Trigger.TIMER || clock.nanoTime() - fullListingNanos >= 0) {
            fullListingNanos = clock.nanoTime() + FULL_LISTING_NANOS;
            garbage.addPrefix(StoreKeys.LOGS);
            warnings = access.store().warnings();
            warnings.forEach(it -> LOG.warn("Check the object store: {}", it));
        }
        flushing = !garbage.isEmpty() || backupVersion != environment.owner().backupVersion();
        if (flushing) {
            rounds.requestFlush();
        } else {
            endCycle(0, null);
        }
        return Tasks.done();
    }

    private CompletionStage<?> claimIfFlushed() throws IOException {
        if (!flushing || (claims.held() != null && !rounds.isFlushed())) {
            return Tasks.done();
        }
        Sweep sweep = garbage.take(access);
        Trigger trigger = Objects.requireNonNull(cycle).trigger;
        return claims.claim()
                .thenRun(
                        () -> {
                            Claims.Claim claim = Objects.requireNonNull(claims.held());
                            flushing = false;
                            var _ =
                                    tasks.inOrder(
                                                    () -> backUp(claim),
                                                    () -> sweep(sweep, claim, trigger))
                                            .whenComplete(
                                                    (_, failure) ->
                                                            endCycle(
                                                                    sweep.deletedObjects(),
                                                                    failure));
                        });
    }

    private CompletionStage<?> backUp(Claims.Claim claim) throws IOException {
        long beginNanos = clock.nanoTime();
        beganBackup = true;
        backupVersion = environment.owner().backupVersion();
        return environment
                .owner()
                .backUp(claim.epoch())
                .thenRun(() -> backupNanos = clock.nanoTime() - beginNanos);
    }

    private CompletionStage<?> sweep(Sweep sweep, Claims.Claim claim, Trigger trigger)
            throws IOException {
        claims.verify();
        RemoteClaims known = RemoteClaims.of(claim.image());
        boolean spare =
                trigger != Trigger.SYNC
                        && known.takeOverEpoch() > 0
                        && clock.wallMillis() - known.takeOverMillis() < TAKE_OVER_GRACE_MILLIS;
        sweep.deleteBackups(claim, spare ? known.takeOverEpoch() : 0);
        if (spare || checking.get()) {
            garbage.addPrefix(StoreKeys.LOGS);
        } else {
            sweep.deleteOrphans(claim);
        }
        if (rounds.problem() == null) {
            access.store().clearOutages();
        }
        return Tasks.done();
    }

    private void endCycle(long deleted, @Nullable Throwable failure) {
        Cycle ended = Objects.requireNonNull(cycle);
        String reason = failure == null ? null : Tasks.describe(failure);
        if (failure == null) {
            retryNanos = 0;
            startNanos =
                    clock.nanoTime()
                            + Math.max(environment.cycleNanos(), BACKUP_SPACING * backupNanos);
            dueNanos = startNanos;
        } else {
            garbage.addPrefix(StoreKeys.LOGS);
            retryNanos =
                    Math.min(
                            2 * retryNanos + TICK_NANOS,
                            beganBackup ? environment.cycleNanos() : MAX_CLAIM_RETRY_NANOS);
            startNanos = clock.nanoTime() + retryNanos;
            if (!closed && cycleFailure == null) {
                LOG.warn(
                        "Cannot update the object store; retrying. {}",
                        reason,
                        Tasks.ifUnexpected(failure));
            }
        }
        cycleFailure = reason;
        cycle = null;
        String problem = reason == null ? rounds.problem() : reason;
        if (problem == null) {
            ended.deletedObjects.complete(deleted);
        } else {
            ended.deletedObjects.completeExceptionally(
                    failure != null && Stages.cause(failure) instanceof RefusedException refused
                            ? refused
                            : new RefusedException(Reason.REMOTE_UNAVAILABLE, problem));
        }
    }

    /**
     * Runs a cycle with a full listing, after any that is in progress.
     *
     * @return the number of deleted objects
     */
    public CompletionStage<Long> sync(boolean takeOver) {
        var request =
                new Cycle(takeOver ? Trigger.TAKE_OVER : Trigger.SYNC, new CompletableFuture<>());
        if (!isReady()) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "the broker is still starting, or not all nodes are upgraded");
        }
        if (!requested.compareAndSet(null, request)) {
            throw new RefusedException(Reason.BUSY, "another sync is waiting");
        }
        if (closed) {
            cancel(request);
        }
        return request.deletedObjects;
    }

    /** Reads all objects, while sweeps keep them. Blocks. */
    public StoreAudit.Findings check() {
        if (!checking.compareAndSet(false, true)) {
            throw new RefusedException(Reason.BUSY, "another check is in progress");
        }
        try {
            return new StoreAudit(access, access.metadata().image()).check();
        } catch (IOException e) {
            throw new RefusedException(Reason.REMOTE_UNAVAILABLE, Tasks.describe(e));
        } finally {
            checking.set(false);
        }
    }

    Claims claims() {
        return claims;
    }

    /** Returns why a cycle, an upload or the local deletion does not proceed, or null. */
    @Nullable String problem() {
        return Stream.<@Nullable String>of(cycleFailure, rounds.problem(), rounds.unshared())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    List<String> warnings() {
        return warnings;
    }

    /** Names what is two cycles late, or returns null. */
    @Nullable String lateness() {
        long limit = clock.nanoTime() - 2 * environment.cycleNanos();
        return rounds.partitions().stream()
                .filter(it -> it.caughtUpNanos() - limit < 0)
                .map(it -> "the uploads of " + it.log)
                .findFirst()
                .orElse(dueNanos - limit < 0 ? "the backup and the deletion of objects" : null);
    }

    @Override
    public void close() {
        closed = true;
        deletions.close();
        cancel(requested.get());
        cancel(cycle);
    }

    private static void cancel(@Nullable Cycle pending) {
        if (pending != null) {
            pending.deletedObjects.completeExceptionally(
                    new RefusedException(Reason.SHUTTING_DOWN, "this node is stopping"));
        }
    }
}
