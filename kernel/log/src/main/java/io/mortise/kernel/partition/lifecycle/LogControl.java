// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.lifecycle;

import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.partition.core.EngineWriter;
import io.mortise.kernel.partition.core.LogStateMachine;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.core.Replication;
import io.mortise.kernel.partition.engine.EngineFinder;
import io.mortise.kernel.partition.engine.GenerationChain;
import io.mortise.kernel.partition.engine.Generations;
import io.mortise.kernel.partition.engine.PlaceFile;
import io.mortise.kernel.partition.producer.PartitionState;
import io.mortise.kernel.partition.settings.PartitionSettings;
import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogStorage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Opens, closes and reopens the log of one partition. The operations may block and run on the
 * scheduler, one at a time.
 */
public final class LogControl {
    /** Is notified of the log's lifecycle, under the lock of this class. */
    public interface Listener {
        /** Called when the log has been recovered, before the partition becomes the leader. */
        void opened(LogStorage storage) throws IOException;

        /** Called when the open log has adopted the topic's settings, including its engine. */
        void configured(GenerationChain open);

        /** Called before the open log is closed or changes its engine. */
        void restructuring();

        void leadershipWon();

        void leadershipLost(Refusal why);

        /** Called when the log has been deleted, to delete other files that belong to it. */
        void deleted() throws IOException;
    }

    /** An operation that needs the log to stay open or closed while it runs. */
    public interface Operation<T extends @Nullable Object> {
        /** Runs the operation on the open log, or on null if the log is not open. */
        T run(@Nullable GenerationChain open) throws IOException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(LogControl.class);
    private static final int MAX_BACKOFF_FACTOR = 100;
    private static final long PLACEMENT_RETRY_NANOS = 5_000_000_000L;

    private final LogStateMachine log;
    private final Listener listener;
    private final PartitionContext context;
    private final LogId id;

    private final LogOpening steps;
    private final StateSnapshots snapshots;
    private final RebuildMarker rebuildMarker;
    private final Generations generations;
    private final EngineChange change;

    /** Held for every operation that opens, closes or restructures the log. */
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by the lock.
    private boolean opening;
    private @Nullable GenerationChain storage;

    private long keptOffset = -1;
    private volatile int tries;
    private int failures;
    private int nextEpoch;

    /** True once the log is closed permanently. Openings that are already scheduled do nothing. */
    private volatile boolean ended;

    public LogControl(
            LogStateMachine log,
            PartitionContext context,
            EngineFinder engines,
            Listener listener) {
        this.log = log;
        this.listener = listener;
        this.context = context;
        this.id = log.info().logId();
        this.snapshots = new StateSnapshots(log, new StateFile(context.files(), id), lock);
        this.rebuildMarker = new RebuildMarker(context.files(), id);
        this.generations = new Generations(log.info(), context, engines);
        Replication replication = context.replication();
        this.steps =
                replication == null
                        ? new LocalOpening(log, snapshots, generations, context.epochs())
                        : new ReplicaOpening(
                                log,
                                snapshots,
                                generations,
                                rebuildMarker,
                                log.leaderEpoch(),
                                replication);
        this.change = new EngineChange(log, context, this);
    }

    public StateSnapshots snapshots() {
        return snapshots;
    }

    public Generations generations() {
        return generations;
    }

    /** Returns the open log, or null if it is not open. The caller must hold the lock. */
    public @Nullable GenerationChain storage() {
        return storage;
    }

    /** Runs an operation while no other one opens, closes or restructures the log. */
    public <T extends @Nullable Object> T callExclusively(Operation<T> operation)
            throws IOException {
        lock.lock();
        try {
            return operation.run(storage);
        } finally {
            lock.unlock();
        }
    }

    /** Like {@link #callExclusively}, for an action without a result. */
    public void runExclusively(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Opens the log if all its engines are running, and retries later if that fails. If the log is
     * already open, applies the topic's current settings.
     */
    public void open() {
        lock.lock();
        try {
            if (ended) {
                return;
            }
            if (opening) {
                applySettings();
                return;
            }
            Refusal blocker = steps.blocker();
            if (blocker != null) {
                log.awaitOpening(blocker);
                return;
            }
            log.info().configure(PartitionSettings.of(log.info().topic()));
            generations.find(log.info().settings());
            opening = true;
            tries = 0;
            keptOffset = -1;
            log.awaitOpening(log.unavailable());
            tryOpen(log.leaderEpoch());
        } catch (RefusedException e) {
            // The log is opened when the missing engine or directory becomes available.
            log.awaitOpening(e.refusal());
        } catch (IOException e) {
            LOG.error("Cannot determine which directory stores {}; retrying", log, e);
            log.awaitOpening(cannotOpen(Reason.STORAGE_UNAVAILABLE, e));
            context.scheduler().schedule(this::open, PLACEMENT_RETRY_NANOS);
        } finally {
            lock.unlock();
        }
    }

    private void tryOpen(int epoch) {
        nextEpoch = epoch;
        if (!opening || !log.isRecovering()) {
            return;
        }
        try {
            if (!waitsForDirectory()) {
                boolean leads = openNow(epoch);
                tries = 0;
                if (leads || steps.promote()) {
                    listener.leadershipWon();
                }
                applySettings();
            }
        } catch (IOException | RuntimeException e) {
            if (!steps.delegateOpenFailure(e)) {
                openLater(epoch, e);
            }
        }
    }

    /** Opens the log of a node that {@linkplain Replication#isCopying is copying}. */
    public CopyWriter openForCopy() throws IOException {
        return callExclusively(
                _ ->
                        new CopyWriter(
                                log.info(), context, generations, steps.engineEpoch(), listener));
    }

    /** Makes a replicated log the leader, if it is open and this node leads the cluster. */
    public void promote() {
        lock.lock();
        try {
            if (steps.promote()) {
                listener.leadershipWon();
            }
        } finally {
            lock.unlock();
        }
    }

    /** See {@link LogOpening#engineEpoch}. */
    public int openingEpoch() {
        return steps.engineEpoch();
    }

    /** Returns why the last change of engine failed, or null if it did not. Does not block. */
    public @Nullable String engineChangeFailure() {
        return change.failure();
    }

    /** Returns the configuration of the engine that receives the appends. */
    LogConfig engineConfig(GenerationChain open, PartitionSettings settings) {
        return settings.logConfig(steps.engineDurability(open, settings), 0);
    }

    /**
     * Returns true if a directory of the log is out of service. Partitions do not poll their
     * directory: {@link #retry} is called when it returns to service.
     */
    private boolean waitsForDirectory() throws IOException {
        for (LogDirectory directory : generations.directories()) {
            Refusal offline = directory.offline();
            if (offline != null) {
                log.withoutStorage(offline);
                return true;
            }
        }
        return false;
    }

    /** Returns true if the last attempt to open the log has failed. Does not block. */
    public boolean hasFailedToOpen() {
        return tries > 0;
    }

    /** Tries to open the log again after its directory has returned to service. */
    public void retry() {
        lock.lock();
        try {
            tries = 0;
            tryOpen(nextEpoch);
        } finally {
            lock.unlock();
        }
    }

    /** Returns true if the log leads. */
    private boolean openNow(int epoch) throws IOException {
        steps.requireOpenable();
        PartitionSettings settings = PartitionSettings.of(log.info().topic());
        GenerationChain opened = generations.open(settings, epoch);
        try {
            truncate(opened);
            opened = steps.alignWithRoot(opened, settings, epoch);
            generations.drop(opened, opened.startOffset());
            log.info().opened(opened.startOffset());
            log.info().setInMemory(Generations.isNonPersistent(opened.active().engine()));
            log.info().configure(settings);
            boolean compacted = settings.compact() != null;
            long now = context.clock().wallMillis();
            var replay = new LogReplay(log.info(), opened, now, context.damage(), compacted);
            PartitionState state = state(replay, opened);
            listener.opened(opened);
            storage = opened;
            log.offsetsReserved(generations.reserve(opened, opened.endOffset()));
            boolean leads = steps.start(opened, state, epoch, Generations.behind(opened, settings));
            log.replayed(replay.bytes());
            return leads;
        } catch (IOException | RuntimeException e) {
            storage = null;
            closeQuietly(opened);
            throw e;
        }
    }

    private PartitionState state(LogReplay replay, GenerationChain opened) throws IOException {
        PartitionState saved = steps.savedState(opened);
        boolean ofLostBatches = saved != null && saved.offset() > opened.endOffset();
        PartitionState state;
        try {
            state = replay.state(saved);
        } catch (IOException e) {
            throw steps.replayFailed(opened, e);
        }
        if (ofLostBatches) {
            // Replace the stale snapshot, which would look valid once the log grows past it.
            snapshots.replace(state);
        }
        return state;
    }

    /** Truncates the log after a failure, so that batches whose write failed do not reappear. */
    private void truncate(GenerationChain storage) throws IOException {
        if (keptOffset < 0) {
            return;
        }
        generations.cut(storage, keptOffset);
        if (storage.endOffset() > keptOffset) {
            storage.truncate(keptOffset);
        } else if (storage.endOffset() < keptOffset) {
            long lost = keptOffset - storage.endOffset();
            LOG.error(
                    "{}: the storage engine lost {} acknowledged offsets after a write failure."
                            + " Check its disk",
                    log,
                    lost);
            context.metrics().lostOffsets.add(lost);
        }
        keptOffset = -1;
    }

    private void openLater(int epoch, Exception cause) {
        if (cause instanceof IOException) {
            suspectDirectories();
        }
        int failed = tries + 1;
        tries = failed;
        int most = context.options().reopenTries();
        Reason reason = tries < most ? Reason.STORAGE_UNAVAILABLE : Reason.STORAGE_FAILED;
        if (tries < most) {
            LOG.warn("{}: cannot be opened (attempt {} of {}); retrying", log, tries, most, cause);
        } else if (tries == most) {
            LOG.error(
                    "{}: cannot be opened and is unavailable; retries continue but are not logged",
                    log,
                    cause);
        }
        log.withoutStorage(cannotOpen(reason, cause));
        context.scheduler().schedule(() -> retryOpen(epoch), delayNanos(tries));
    }

    private Refusal cannotOpen(Reason reason, Exception cause) {
        String why =
                cause instanceof IOException || cause instanceof RefusedException
                        ? cause.getMessage()
                        : "an internal error occurred. See the broker's log";
        return new Refusal(reason, log.info().label() + " cannot be opened: " + why);
    }

    private void suspectDirectories() {
        try {
            generations.directories().forEach(context.directories()::suspect);
        } catch (IOException | RefusedException e) {
            LOG.debug("Cannot determine which directories to probe for log {}", id, e);
        }
    }

    private long delayNanos(int failed) {
        long factor = Math.min(MAX_BACKOFF_FACTOR, 1L << Math.min(failed - 1, 30));
        return context.options().reopenDelayNanos() * factor;
    }

    /** Returns the maximum retry delay, which is used for operations that are not urgent. */
    long longestDelayNanos() {
        return delayNanos(MAX_BACKOFF_FACTOR);
    }

    private void retryOpen(int epoch) {
        lock.lock();
        try {
            tryOpen(epoch);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Closes and reopens the log after a failed write round.
     *
     * @param proven true if an earlier round in the same leader epoch succeeded; otherwise the
     *     failure counts as consecutive, and consecutive failures delay the reopening
     */
    public void failed(Refusal why, boolean proven) {
        if (steps.delegateWriteFailure()) {
            return;
        }
        lock.lock();
        try {
            if (!log.isRecovering()) {
                return; // the log is being closed
            }
            listener.leadershipLost(why);
            keptOffset = log.writtenOffset();
            closeStorage();
            log.withoutStorage(why);
            context.metrics().reopenings.add(1);
            failures = proven ? 1 : failures + 1;
            int next = log.leaderEpoch() + 1;
            nextEpoch = next;
            if (failures == 1) {
                tryOpen(next);
            } else {
                context.scheduler().schedule(() -> retryOpen(next), delayNanos(failures - 1));
            }
        } finally {
            lock.unlock();
        }
    }

    /** Closes the log permanently. */
    public CompletableFuture<Void> end(Refusal why) {
        ended = true;
        return close(why);
    }

    /**
     * Writes all sequenced batches, saves the partition state and closes the log. Later appends are
     * refused with {@code why}.
     */
    public CompletableFuture<Void> close(Refusal why) {
        return close(why, log.retire(why), true);
    }

    private CompletableFuture<Void> close(
            Refusal why, @Nullable EngineWriter writer, boolean mayWait) {
        CompletableFuture<Void> settled =
                writer == null ? CompletableFuture.completedFuture(null) : writer.detach(log);
        return settled.thenComposeAsync(
                _ -> finishClose(why, writer, mayWait), context.scheduler()::execute);
    }

    private CompletableFuture<Void> finishClose(
            Refusal why, @Nullable EngineWriter settled, boolean mayWait) {
        lock.lock();
        try {
            CompletableFuture<Void> first = change.inProgress();
            if (first != null) {
                return first.thenCompose(_ -> close(why));
            }
            EngineWriter now = log.retire(why);
            if (now != null && !now.equals(settled)) {
                // A concurrent opening completed first, so wait for its writer.
                return close(why, now, mayWait);
            }
            if (now != null && mayWait && !log.isSettled()) {
                // Wait until the batches held during an engine change are written.
                return close(why, now, false);
            }
            closeNow(why);
        } finally {
            lock.unlock();
        }
        return CompletableFuture.completedFuture(null);
    }

    private void closeNow(Refusal why) {
        GenerationChain open = storage;
        if (open != null) {
            snapshots.writeLast();
            saveEndOffset(open);
        }
        if (opening) {
            listener.leadershipLost(why);
        }
        log.closed();
        closeStorage();
        opening = false;
    }

    private void saveEndOffset(GenerationChain open) {
        try {
            generations.saveEndOffset(open, log.logEndOffset());
        } catch (IOException e) {
            LOG.warn(
                    "Cannot save the end offset of {}; its offsets will have a gap after it"
                            + " reopens",
                    log,
                    e);
        }
    }

    /** Closes the log and deletes all its data. Slices that readers still hold remain valid. */
    public CompletableFuture<Void> delete() {
        var gone = new Refusal(Reason.UNKNOWN_TOPIC, log.info().label() + " has been deleted");
        return end(gone).thenRunAsync(this::deleteClosed, context.scheduler()::execute);
    }

    private void deleteClosed() {
        lock.lock();
        try {
            generations.delete();
            snapshots.delete();
            rebuildMarker.delete();
            listener.deleted();
            context.damage().forget(id);
            new PlaceFile(context.files(), id).delete();
        } catch (IOException e) {
            throw new UncheckedIOException(log + " cannot be deleted", e);
        } finally {
            lock.unlock();
        }
    }

    private void closeStorage() {
        GenerationChain open = storage;
        storage = null;
        if (open != null) {
            listener.restructuring();
            closeQuietly(open);
        }
    }

    private void closeQuietly(LogStorage open) {
        try {
            open.close();
        } catch (IOException | RuntimeException e) {
            LOG.warn("Cannot close the log of {}", log, e);
        }
    }

    // Applying topic settings.

    /** Applies the topic's settings after they have changed. */
    public void configure() {
        open();
    }

    /**
     * Applies the topic's current settings, starting an engine change if needed. The caller must
     * hold the lock.
     */
    void applySettings() {
        PartitionSettings settings = PartitionSettings.of(log.info().topic());
        GenerationChain open = storage;
        if (open == null || change.inProgress() != null) {
            // Both an opening and an engine change apply the current settings when they finish.
            return;
        }
        if (Generations.behind(open, settings)) {
            listener.restructuring();
            change.begin(open);
            return;
        }
        log.info().setInMemory(Generations.isNonPersistent(open.active().engine()));
        try {
            open.configure(engineConfig(open, settings));
            log.info().configure(settings);
        } catch (IOException e) {
            LOG.error(
                    "{}: the engine keeps its old configuration because the topic's new settings"
                            + " could not be applied",
                    log,
                    e);
        }
        listener.configured(open);
    }

    /** Takes the lock and calls {@link #applySettings}, unless the log has been closed. */
    void lockAndApplySettings() {
        lock.lock();
        try {
            if (opening) {
                applySettings();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Reserves more offsets for a non-persistent engine before the reserved range runs out. */
    public void reserve() {
        lock.lock();
        try {
            GenerationChain open = storage;
            if (open != null) {
                log.offsetsReserved(generations.reserve(open, log.logEndOffset()));
                context.memory().capacityChanged();
            }
        } catch (IOException e) {
            LOG.error(
                    "Cannot reserve more offsets for {}; retrying. Appends are refused if the"
                            + " reserved offsets run out",
                    log,
                    e);
            context.scheduler().schedule(this::reserve, longestDelayNanos());
        } finally {
            lock.unlock();
        }
    }
}
