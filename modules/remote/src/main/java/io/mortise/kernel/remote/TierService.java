// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.partition.settings.WritePath;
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
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs the active node's tasks for the object store: {@link Rounds} of uploads, and {@link Cycles}
 * between and beside them. Thread-safe.
 */
public final class TierService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TierService.class);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final TierEnvironment environment;
    private final RemoteAccess access;
    private final Clock clock;
    private final Tasks tasks;
    private final Garbage garbage = new Garbage();
    private final Claims claims;
    private final Rounds rounds;
    private final Registration deletions;
    private final NewerObjects newer;
    private final GracePeriod grace;
    private final Cycles cycles;
    private final Rewrites rewrites;
    private final PackAdmission admission;
    private final PackDeletion packs;
    private volatile boolean closed;

    /** Starts the tasks, which wait until the broker has recovered its queues and sessions. */
    public TierService(TierEnvironment environment) {
        this.environment = environment;
        this.access = environment.access();
        this.clock = environment.clock();
        this.tasks = environment.tasks();
        this.claims = new Claims(environment);
        this.rewrites = new Rewrites(environment, garbage);
        this.admission = new PackAdmission(environment, claims);
        this.packs = new PackDeletion(environment, admission);
        this.rounds = new Rounds(environment, claims, garbage, rewrites);
        this.newer = new NewerObjects(environment);
        this.grace = new GracePeriod(environment, claims, newer);
        this.cycles = new Cycles(environment, garbage, claims, rounds, grace, packs);
        this.deletions = access.metadata().onChange(new Deletions());
        environment.scheduler().execute(this::tick);
    }

    /** Follows the deletions of topics. */
    private final class Deletions implements Metadata.Listener {
        @Override
        public void changing(
                MetadataImage before, MetadataImage after, List<MetadataRecord> records) {
            forEachTopic(records, newer::beforeDeletion);
        }

        @Override
        public void changed(
                MetadataImage before, MetadataImage after, List<MetadataRecord> records) {
            forEachTopic(records, id -> garbage.addPrefix(StoreKeys.ofTopic(id)));
        }

        private static void forEachTopic(List<MetadataRecord> records, Consumer<TopicId> action) {
            for (MetadataRecord record : records) {
                if (record instanceof MetadataRecord.TopicDeleted deleted) {
                    action.accept(new TopicId(deleted.id()));
                }
            }
        }
    }

    private boolean isReady() {
        return environment.owner().isRecovered();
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
                tasks.inOrder(cycles::beforeRound, rounds::run)
                        .whenComplete((_, failure) -> roundEnded(failure));
    }

    private void roundEnded(@Nullable Throwable failure) {
        if (closed) {
            return;
        }
        if (failure != null && Tasks.ifUnexpected(failure) != null) {
            LOG.error("A round of uploads has failed; retrying", failure);
        }
        long pauseNanos = failure == null && rounds.worked() ? 0 : TICK_NANOS;
        var _ =
                tasks.inOrder(() -> cycles.afterRound(failure))
                        .whenComplete(
                                (_, _) -> environment.scheduler().schedule(this::tick, pauseNanos));
    }

    /**
     * Runs a cycle with a full listing, after any that is in progress.
     *
     * @return the number of deleted objects
     */
    public CompletionStage<Long> sync(boolean takeOver) {
        return sync(takeOver, null);
    }

    /**
     * Like {@link #sync(boolean)}. With {@code lost}, it gives up the records of missing or damaged
     * packs.
     */
    public CompletionStage<Long> sync(boolean takeOver, @Nullable LostRecords lost) {
        requireReady();
        return takeOver ? takeOver(lost, _ -> {}) : cycles.sync(lost);
    }

    /**
     * Claims the store, and then continues like {@link #sync(boolean, LostRecords)}.
     *
     * @param consent gets the {@linkplain #foreignClaims claims} that are superseded, and may throw
     *     a refusal
     */
    public CompletionStage<Long> takeOver(
            @Nullable LostRecords lost, Consumer<List<String>> consent) {
        requireReady();
        return cycles.repair(() -> claims.takeOver(lost != null, consent), lost);
    }

    /** Returns the store's newest claims, unless they are this broker's. Blocks. */
    public List<String> foreignClaims() {
        requireReady();
        try {
            return claims.foreign();
        } catch (IOException e) {
            throw new RefusedException(Reason.REMOTE_UNAVAILABLE, Tasks.describe(e));
        }
    }

    /** Runs a cycle as the timer would, after any that is in progress. It ends no grace period. */
    public CompletionStage<?> cycleNow(@Nullable LostRecords lost) {
        requireReady();
        return cycles.early(lost);
    }

    /** Returns what has kept the last cycle from deleting packs, or null. */
    public @Nullable String packObstacle() {
        return packs.obstacle();
    }

    public PackAdmission packAdmission() {
        return admission;
    }

    public Rewrites rewrites() {
        return rewrites;
    }

    /**
     * Returns true if broker nodes must slow the producers of a path, because its packs are written
     * faster than they are rewritten. Journal groups buffer the difference while they have room.
     */
    public boolean slows(WritePath path) {
        return rounds.areRewritesBehind(path)
                && (path == WritePath.STORE
                        || (path == WritePath.JOURNAL && !admission.haveGroupsRoom()));
    }

    /** Returns true after a start of all members, until it has begun its grace period. */
    public boolean isGraceDue() {
        return claims.isGraceDue();
    }

    private void requireReady() {
        if (!isReady()) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "the broker is still starting, or not all nodes are upgraded");
        }
    }

    /** Reads all objects, while sweeps keep them. Blocks. */
    public StoreAudit.Findings check() {
        try (Registration _ = cycles.keepObjects()) {
            return new StoreAudit(access, access.metadata().image())
                    .check(new PackAudit(environment).run().missing());
        } catch (IOException e) {
            throw new RefusedException(Reason.REMOTE_UNAVAILABLE, Tasks.describe(e));
        }
    }

    /**
     * Finds the records that giving up lost packs would cost. Blocks.
     *
     * @param abandonedGroup the group whose forced removal is examined, or null for all places
     */
    public LossPreview.Findings previewLoss(@Nullable Integer abandonedGroup) {
        requireReady();
        if (abandonedGroup != null
                && JournalGroup.find(access.metadata().image(), abandonedGroup) == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE, "there is no journal group " + abandonedGroup);
        }
        try {
            return new LossPreview(environment, abandonedGroup).run();
        } catch (IOException e) {
            throw new RefusedException(Reason.REMOTE_UNAVAILABLE, Tasks.describe(e));
        }
    }

    /**
     * Plans a rebuild of indexes, which blocks. The result completes when it is applied, if that
     * was requested.
     */
    public CompletionStage<Rebuild.Report> rebuild(Rebuild.Request request) {
        requireReady();
        var rebuild = new Rebuild(environment, claims, request);
        var applied = new CompletableFuture<Boolean>();
        Registration kept = cycles.keepObjects();
        try {
            if (rebuild.plan()) {
                Tasks.Step apply =
                        () -> {
                            rounds.forgetPartitions();
                            return rebuild.apply().thenRun(() -> applied.complete(true));
                        };
                cycles.repair(apply, null)
                        .whenComplete(
                                (_, failure) -> {
                                    if (failure != null) {
                                        applied.completeExceptionally(failure);
                                    }
                                });
            } else {
                applied.complete(false);
            }
        } catch (IOException e) {
            applied.completeExceptionally(
                    new RefusedException(Reason.REMOTE_UNAVAILABLE, Tasks.describe(e)));
        } catch (RuntimeException e) {
            applied.completeExceptionally(e);
        }
        return applied.whenComplete((_, _) -> kept.close()).thenApply(_ -> rebuild.report());
    }

    /** Returns the message of the alarm {@code remote-ahead}, or null. */
    public @Nullable String newerObjects() {
        return grace.alarm();
    }

    /**
     * Returns the time at which the grace period ends, or null if there is none or it needs an
     * operator.
     */
    public @Nullable Long graceEndMillis() {
        return grace.endMillis();
    }

    Claims claims() {
        return claims;
    }

    /** Returns why a cycle, an upload or the local deletion does not proceed, or null. */
    @Nullable String problem() {
        return Stream.<@Nullable String>of(
                        cycles.failure(),
                        rounds.problem(),
                        rounds.unshared(),
                        grace.alarm(),
                        packs.lateObstacle())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    List<String> warnings() {
        return cycles.warnings();
    }

    /** Names what is two cycles late, or returns null. */
    @Nullable String lateness() {
        String keepsPacks = packs.lateObstacle();
        if (keepsPacks != null) {
            return keepsPacks + ", so the deletions of packs";
        }
        long limit = clock.nanoTime() - 2 * environment.cycleNanos();
        return rounds.partitions().stream()
                .filter(it -> it.caughtUpNanos() - limit < 0)
                .map(it -> "the uploads of " + it.log)
                .findFirst()
                .orElse(
                        cycles.dueNanos() - limit < 0
                                ? "the backup and the deletion of objects"
                                : null);
    }

    @Override
    public void close() {
        closed = true;
        deletions.close();
        cycles.close();
    }
}
