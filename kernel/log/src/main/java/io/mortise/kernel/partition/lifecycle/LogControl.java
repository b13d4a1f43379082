// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.lifecycle;

import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.partition.core.DamagedRange;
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
import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogStorage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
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

    /** The partition's epoch in the metadata. A replicated log leads with this plus the term. */
    private final int baseEpoch;

    private final StateFile stateFile;
    private final RebuildMarker rebuildMarker;
    private final Generations generations;
    private final EngineChange change;

    /** Held for every operation that opens, closes or restructures the log. */
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by the lock.
    private boolean opening;
    private @Nullable GenerationChain storage;

    private long keptOffset = -1;
    private int tries;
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
        this.baseEpoch = log.leaderEpoch();
        this.stateFile = new StateFile(context.files(), id);
        this.rebuildMarker = new RebuildMarker(context.files(), id);
        this.generations = new Generations(log.info(), context, engines);
        this.change = new EngineChange(log, context, this);
    }

    public Generations generations() {
        return generations;
    }

    /** Returns the open log, or null if it is not open. The caller must hold the lock. */
    @Nullable GenerationChain storage() {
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
    void runExclusively(Runnable action) {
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
            Replication replication = context.replication();
            if (replication != null && replication.isCopying()) {
                log.awaitOpening(
                        new Refusal(Reason.NOT_READY, log.info().label() + " is being copied"));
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
                openNow(epoch);
                tries = 0;
                if (context.isReplicated()) {
                    promote();
                } else {
                    listener.leadershipWon();
                }
                applySettings();
            }
        } catch (IOException | RuntimeException e) {
            Replication replication = context.replication();
            if (replication != null && e instanceof IncompleteReplica) {
                awaitCopy(replication, String.valueOf(e.getMessage()));
            } else if (replication != null && e.getCause() instanceof CorruptLogException) {
                awaitCopy(replication, "is damaged: " + e.getCause().getMessage());
            } else {
                openLater(epoch, e);
            }
        }
    }

    /** A replica lacks records that the cluster has committed. */
    private static final class IncompleteReplica extends IOException {
        private static final long serialVersionUID = 1L;

        IncompleteReplica(String message) {
            super(message);
        }
    }

    private void awaitCopy(Replication replication, String problem) {
        log.withoutStorage(new Refusal(Reason.CORRUPT, log.info().label() + " " + problem));
        replication.incomplete(log + " " + problem);
    }

    /** Opens the log of a node that {@linkplain Replication#isCopying is copying}. */
    public CopyWriter openForCopy() throws IOException {
        return callExclusively(
                _ -> new CopyWriter(log.info(), context, generations, baseEpoch, listener));
    }

    /** Makes a replicated log the leader, if it is open and this node leads the cluster. */
    public void promote() {
        Replication replication = context.replication();
        lock.lock();
        try {
            long term = replication == null ? Replication.NO_TERM : replication.term();
            if (term != Replication.NO_TERM && log.promote(Math.toIntExact(baseEpoch + term))) {
                listener.leadershipWon();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns the epoch with which the engine opens a log. No later append has a lower one. */
    int openingEpoch() {
        return context.isReplicated() ? baseEpoch : log.leaderEpoch();
    }

    /** Returns the configuration of the engine that receives the appends. */
    LogConfig engineConfig(GenerationChain open, PartitionSettings settings) {
        Durability level =
                context.isReplicated()
                        ? generations.level(open.active().engine(), settings)
                        : settings.durability();
        return settings.logConfig(level, 0);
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

    private void openNow(int epoch) throws IOException {
        if (context.isReplicated() && rebuildMarker.exists()) {
            throw new IncompleteReplica("has been copied only in part");
        }
        PartitionSettings settings = PartitionSettings.of(log.info().topic());
        GenerationChain opened = generations.open(settings, epoch);
        try {
            truncate(opened);
            generations.drop(opened, opened.startOffset());
            log.info().configure(settings);
            boolean compacted = settings.compact() != null;
            long now = context.clock().wallMillis();
            var replay = new LogReplay(log.info(), opened, now, context.damage(), compacted);
            PartitionState state = state(replay, opened);
            listener.opened(opened);
            storage = opened;
            log.offsetsReserved(generations.reserve(opened, opened.endOffset()));
            EngineWriter writer = opened.active().engine().writer();
            boolean moves = Generations.behind(opened, settings);
            Replication replication = context.replication();
            if (replication == null) {
                int least = Math.max(epoch, state.epochs().latest() + 1);
                log.lead(writer, opened, state, context.epochs().reserveAtLeast(least), moves);
            } else {
                long start = replication.checkpointed(id).start();
                log.follow(writer, opened, state, start, moves);
                // After a copy, a later entry may still show that these records were deleted.
                if (opened.startOffset() > start
                        && !Generations.isNonPersistent(opened.active().engine())) {
                    replication.damaged(new DamagedRange(id, start, opened.startOffset(), ""));
                }
            }
            log.replayed(replay.bytes());
        } catch (IOException | RuntimeException e) {
            storage = null;
            closeQuietly(opened);
            throw e;
        }
    }

    private PartitionState state(LogReplay replay, GenerationChain opened) throws IOException {
        if (context.isReplicated() && Generations.isNonPersistent(opened.active().engine())) {
            // The state file may have open transactions whose markers were lost with the records.
            stateFile.delete();
        }
        PartitionState saved = stateFile.read();
        requireCommittedRecords(opened, saved);
        boolean ofLostBatches = saved != null && saved.offset() > opened.endOffset();
        PartitionState state = replay.state(saved);
        if (ofLostBatches) {
            // Replace the stale snapshot, which would look valid once the log grows past it.
            stateFile.write(state.encode());
        }
        return state;
    }

    /** Checks that a replica reaches the offsets that it had forced before. */
    private void requireCommittedRecords(GenerationChain opened, @Nullable PartitionState saved)
            throws IncompleteReplica {
        Replication replication = context.replication();
        if (replication == null) {
            return;
        }
        long forced =
                Math.max(replication.checkpointed(id).end(), saved == null ? 0 : saved.offset());
        if (opened.endOffset() < forced) {
            throw new IncompleteReplica(
                    "ends at offset %d, but the cluster has committed it up to offset %d"
                            .formatted(opened.endOffset(), forced));
        }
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
        int most = context.options().reopenTries();
        Reason reason = ++tries < most ? Reason.STORAGE_UNAVAILABLE : Reason.STORAGE_FAILED;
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
        Replication replication = context.replication();
        if (replication != null) {
            // Reopening only this log would assign offsets again that the cluster may commit.
            replication.failed("the storage of " + log + " failed");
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
            write(log.takeSnapshot(true));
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
            stateFile.delete();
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

    /** Writes the state file if a snapshot is due and all batches that it covers are durable. */
    public void snapshot() {
        lock.lock();
        try {
            write(log.takeSnapshot(false));
        } finally {
            lock.unlock();
        }
    }

    /**
     * Tries to bring the state file up to the offset {@code wanted}. Compaction must not pass the
     * state file's offset, because it may remove transaction markers that a replay from an older
     * snapshot needs; their transactions would then stay open.
     *
     * @return the offset of the state file, which is below {@code wanted} until a newer snapshot is
     *     durable
     */
    public long snapshotUpTo(long wanted) {
        lock.lock();
        try {
            if (stateFile.offset() < wanted) {
                log.requestSnapshot();
                write(log.takeSnapshot(false));
            }
            return stateFile.offset();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the contents of the state file, or null if there is none. */
    public @Nullable PartitionState savedState() throws IOException {
        return callExclusively(_ -> stateFile.read());
    }

    /**
     * Forgets the aborted transactions with the given markers, which have no batches left. They
     * must leave the state file before the markers are removed. Otherwise a reopening would restore
     * them, and later records of their producers would be treated as aborted.
     */
    public void forget(Set<Long> markerOffsets) throws IOException {
        lock.lock();
        try {
            PartitionState saved = log.forget(markerOffsets) ? stateFile.read() : null;
            if (saved != null && saved.transactions().forget(markerOffsets)) {
                stateFile.write(saved.encode());
            }
        } finally {
            lock.unlock();
        }
    }

    private void write(byte @Nullable [] state) {
        if (state == null) {
            return;
        }
        try {
            stateFile.write(state);
        } catch (IOException e) {
            LOG.warn(
                    "Cannot write the state file of {}; the next opening will replay more of the"
                            + " log",
                    log,
                    e);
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
            change.begin(open);
            return;
        }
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
