// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import io.mortise.kernel.directory.Directories;
import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.partition.callback.CallbackDispatcher;
import io.mortise.kernel.partition.ring.RingMemory;
import io.mortise.kernel.runtime.BatchingDelay;
import io.mortise.spi.Durability;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.Metrics.Counter;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.storage.AppendLimits;
import io.mortise.spi.storage.StorageEngine;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes sequenced batches to one storage engine in rounds. A round collects the new batches of all
 * partitions, appends them, flushes once, forces once if any of these partitions has durability
 * {@code DISK}, and schedules the append callbacks.
 *
 * <p>In a cluster, acknowledgements do not wait for the engine, so the writer collects committed
 * batches for a while and forces every round.
 *
 * <p>One dedicated thread calls {@link #run}. A simulation calls {@link #runOnce} instead.
 */
public final class EngineWriter implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(EngineWriter.class);

    private static final long BATCHING_DELAY_NANOS = 1_000_000;

    /**
     * The maximum batching delay as a multiple of {@link #BATCHING_DELAY_NANOS}. It is small enough
     * to have little effect on message latency.
     */
    private static final int MAX_RESTS = 4;

    /** The time for which batches of durability {@code MEMORY} may wait for a common round. */
    private static final long LINGER_NANOS = 10_000_000;

    private static final long MAX_LINGER_BYTES = 64 << 10;

    private static final long REPLICA_ROUND_NANOS = 100_000_000;
    private static final long REPLICA_POLL_NANOS = 5_000_000;
    private static final long REPLICA_SLOW_POLL_NANOS = 25_000_000;
    private static final long REPLICA_ROUND_BYTES = 4 << 20;

    private final String engineName;
    private final StorageEngine engine;
    private final LogDirectory directory;
    private final Directories directories;
    private final Clock clock;
    private final RingMemory memory;
    private final DiskGuard disk;
    private final boolean replicated;
    private final @Nullable Replication replication;

    /** The limits that are checked before an append, or null. */
    private final @Nullable AppendLimits limits;

    private final long unwrittenBound;
    private final AtomicLong unwrittenBytes = new AtomicLong();

    /**
     * The partitions with unwritten batches, as a stack linked by {@link
     * LogStateMachine#nextDirty}.
     */
    private final AtomicReference<@Nullable LogStateMachine> dirty = new AtomicReference<>();

    private final ConcurrentLinkedQueue<Detachment> detachments = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<ExtraRound> extraRounds = new ConcurrentLinkedQueue<>();
    private volatile @Nullable Thread asleep;

    /** True while the writer will start a round by itself within {@link #LINGER_NANOS}. */
    private volatile boolean lingering;

    /** Set by each wake-up since the last round began, except those that can wait. */
    private volatile boolean urgent;

    private volatile boolean stopped;
    private volatile boolean inRound;
    private volatile long roundStartNanos;

    // The following fields are used only by the writer thread.
    private final List<WriteRun> runs = new ArrayList<>();
    private int runCount;

    /** True after the first failed round. An engine may fail all later ones for the same cause. */
    private boolean hasFailed;

    private final BatchingDelay rest;
    private int records;
    private final List<CallbackDispatcher> touched = new ArrayList<>();

    private final Counter rounds;
    private final Counter writtenBytes;
    private final Metrics.Timer flushTime;
    private final Metrics.Timer forceTime;
    private final PartitionMetrics partitionMetrics;

    public EngineWriter(
            String engineName,
            StorageEngine engine,
            LogDirectory directory,
            PartitionContext context,
            Metrics metrics) {
        this.engineName = engineName;
        this.engine = engine;
        this.directory = directory;
        this.directories = context.directories();
        this.clock = context.clock();
        this.rest = new BatchingDelay(clock, BATCHING_DELAY_NANOS, MAX_RESTS);
        this.memory = context.memory();
        this.disk = new DiskGuard(engineName, engine, directory.path(), context);
        this.replicated = context.isReplicated();
        this.replication = context.replication();
        this.limits = PluginEngine.ability(engine, AppendLimits.class);
        if (limits != null) {
            limits.enforceBeforeAppend();
        }
        this.unwrittenBound = context.options().unwrittenBytes();
        this.partitionMetrics = context.metrics();
        rounds =
                metrics.counter(
                        "mortise_partition_rounds_total",
                        "Write rounds of a storage engine's writer",
                        "engine",
                        engineName,
                        "directory",
                        directory.name());
        writtenBytes =
                metrics.counter(
                        "mortise_partition_written_bytes_total",
                        "Bytes of record batches passed to a storage engine",
                        "engine",
                        engineName,
                        "directory",
                        directory.name());
        flushTime =
                metrics.timer(
                        "mortise_partition_write_seconds",
                        "Time to append and flush a round",
                        "engine",
                        engineName,
                        "directory",
                        directory.name());
        forceTime =
                metrics.timer(
                        "mortise_partition_force_seconds",
                        "Time to force a round to the device",
                        "engine",
                        engineName,
                        "directory",
                        directory.name());
    }

    /** Returns the engine name that topics use in their configuration. */
    public String engineName() {
        return engineName;
    }

    /**
     * Returns the name for the writer thread: the engine name, followed by the directory number
     * unless this is the data directory.
     */
    public String name() {
        return directory.isPrimary() ? engineName : engineName + "-" + directory.number();
    }

    public String directoryPath() {
        return directory.path();
    }

    /** Returns how long the current round has taken, or 0 between rounds. Thread-safe. */
    public long roundNanos() {
        return inRound ? clock.nanoTime() - roundStartNanos : 0;
    }

    public DiskGuard disk() {
        return disk;
    }

    /**
     * Returns true if an append of {@code bytes} stays within the limit on unwritten bytes. An
     * append of any size is admitted when nothing is unwritten.
     */
    boolean admits(int bytes) {
        long now = unwrittenBytes.get();
        return now == 0 || now + bytes <= unwrittenBound;
    }

    /** Returns why this engine, on this or another member, refuses batches, or null. */
    @Nullable String refusal(int bytes) {
        if (limits == null) {
            return null;
        }
        String own = limits.refusal(bytes, unwrittenBytes.get());
        return own != null || replication == null ? own : replication.fullEngine(engineName);
    }

    /** Returns why the engine refuses all batches, or null. */
    public @Nullable String fullEngine() {
        return limits == null ? null : limits.refusal(1, unwrittenBytes.get());
    }

    /** Adjusts the unwritten bytes: positive when sequenced, negative when written or discarded. */
    void addUnwritten(long bytes) {
        unwrittenBytes.addAndGet(bytes);
        memory.addUnwritten(bytes);
    }

    /**
     * Queues a partition for the next round. The partition must not be queued already, and the
     * caller must hold its lock.
     */
    void enqueue(LogStateMachine log) {
        LogStateMachine top;
        do {
            top = dirty.get();
            log.nextDirty = top;
        } while (!dirty.compareAndSet(top, log));
    }

    /** Ensures a round for batches whose acknowledgements and readers do not wait for it. */
    void wakeSoon() {
        if (unwrittenBytes.get() > Math.min(MAX_LINGER_BYTES, unwrittenBound / 4)) {
            wake();
        } else if (!lingering) {
            unpark();
        }
    }

    /** Makes the writer start its next round at once. */
    void wake() {
        if (!urgent) {
            urgent = true;
        }
        unpark();
    }

    private void unpark() {
        Thread thread = asleep;
        if (thread != null) {
            asleep = null; // avoids repeated unpark calls
            LockSupport.unpark(thread);
        }
    }

    /**
     * Returns a future that completes when no round uses {@code log}. No later round uses it until
     * it is enqueued again.
     */
    public CompletableFuture<Void> detach(LogStateMachine log) {
        return detach(log, false);
    }

    /**
     * Like {@link #detach(LogStateMachine)}, but can force the engine first.
     *
     * @param forces true to force all of the engine's data before the future completes; if that
     *     fails, {@code log} is marked as failed
     */
    public CompletableFuture<Void> detach(LogStateMachine log, boolean forces) {
        var detachment = new Detachment(log, forces, new CompletableFuture<>());
        detachments.add(detachment);
        if (stopped) {
            finishDetachments();
        } else {
            wake();
        }
        return detachment.done();
    }

    /** A round that its caller provides: appends to logs of its own, a flush and a force. */
    public interface Round {
        void write() throws IOException;
    }

    /**
     * Runs a round on the writer's thread, which alone may append. Such rounds alternate with those
     * of the partitions, and a failure affects only the returned future.
     */
    public CompletableFuture<Void> submit(Round round) {
        var extra = new ExtraRound(round, new CompletableFuture<>());
        extraRounds.add(extra);
        if (stopped) {
            refuseExtraRounds();
        } else {
            wake();
        }
        return extra.done();
    }

    private void runExtraRound() {
        ExtraRound next = extraRounds.poll();
        if (next == null) {
            return;
        }
        roundStartNanos = clock.nanoTime();
        inRound = true;
        try {
            next.round().write();
            next.done().complete(null);
        } catch (IOException | RuntimeException | Error e) {
            directories.suspect(directory);
            next.done().completeExceptionally(e);
        } finally {
            inRound = false;
        }
    }

    private void refuseExtraRounds() {
        for (ExtraRound next; (next = extraRounds.poll()) != null; ) {
            next.done()
                    .completeExceptionally(
                            new IOException("storage engine " + engineName + " has stopped"));
        }
    }

    /** Makes {@link #run} return after the current round. */
    public void stop() {
        stopped = true;
        disk.close();
        wake();
    }

    @Override
    public void run() {
        while (!stopped) {
            try {
                if (replicated) {
                    awaitReplicaRound();
                }
                boolean awaited = urgent;
                urgent = false;
                if (!runOnce()) {
                    sleep();
                } else if (!awaited && !replicated && !hasWork()) {
                    linger();
                } else if (!replicated && rest.shouldPause(records)) {
                    rest.run();
                }
            } catch (RuntimeException | Error e) {
                LOG.error(
                        "Unexpected error in the writer of storage engine {}; the writer continues",
                        name(),
                        e);
            }
        }
        finishDetachments();
        refuseExtraRounds();
    }

    /** Lets committed batches accumulate until a round is worth its force or memory needs one. */
    private void awaitReplicaRound() {
        long deadline = clock.nanoTime() + REPLICA_ROUND_NANOS;
        long enough = Math.min(REPLICA_ROUND_BYTES, unwrittenBound / 4);
        long pollNanos = REPLICA_POLL_NANOS;
        while (dirty.get() != null
                && unwrittenBytes.get() < enough
                && !memory.isExhausted()
                && detachments.isEmpty()
                && extraRounds.isEmpty()
                && !stopped
                && deadline - clock.nanoTime() > 0) {
            LockSupport.parkNanos(this, pollNanos);
            boolean trickle = unwrittenBytes.get() < enough / 64;
            pollNanos = trickle ? REPLICA_SLOW_POLL_NANOS : REPLICA_POLL_NANOS;
        }
    }

    /** Saves each append of a trickle the cost of waking this thread. */
    private void linger() {
        lingering = true;
        asleep = Thread.currentThread();
        if (!urgent && !stopped) {
            LockSupport.parkNanos(this, LINGER_NANOS);
        }
        asleep = null;
        lingering = false;
    }

    private void sleep() {
        asleep = Thread.currentThread();
        if (!hasWork() && !stopped) {
            LockSupport.park(this);
        }
        asleep = null;
    }

    /** Returns true if {@link #runOnce} has work to do. */
    public boolean hasWork() {
        return dirty.get() != null || !detachments.isEmpty() || !extraRounds.isEmpty();
    }

    /**
     * Runs one round. Must be called by one thread at a time, and may block on the disk.
     *
     * @return true if a partition or a {@linkplain #submit submitted round} was waiting
     */
    public boolean runOnce() {
        records = 0;
        boolean worked = gather();
        if (worked) {
            writeGathered();
            memory.capacityChanged();
        }
        finishDetachments();
        boolean extra = !extraRounds.isEmpty();
        if (extra) {
            runExtraRound();
        }
        return worked || extra;
    }

    private void writeGathered() {
        roundStartNanos = clock.nanoTime();
        inRound = true;
        try {
            writeRound();
        } finally {
            inRound = false;
            clearRuns();
        }
    }

    /**
     * Collects the queued partitions. One that was part of a failed round is written alone at once,
     * so that a further failure names only the partition that causes it.
     */
    private boolean gather() {
        LogStateMachine log = oldestFirst(dirty.getAndSet(null));
        boolean any = log != null;
        while (log != null) {
            LogStateMachine next = log.nextDirty;
            log.nextDirty = null;
            boolean alone = replication != null && replication.isSuspect(log.info().logId());
            if (alone) {
                writeGathered();
            }
            WriteRun run = nextRun();
            if (log.gather(run)) {
                records += run.records;
                runCount++;
            } else {
                run.clear();
            }
            if (alone) {
                writeGathered();
            }
            log = next;
        }
        return any;
    }

    private static @Nullable LogStateMachine oldestFirst(@Nullable LogStateMachine newestFirst) {
        LogStateMachine result = null;
        LogStateMachine log = newestFirst;
        while (log != null) {
            LogStateMachine next = log.nextDirty;
            log.nextDirty = result;
            result = log;
            log = next;
        }
        return result;
    }

    private WriteRun nextRun() {
        if (runCount == runs.size()) {
            runs.add(new WriteRun());
        }
        return runs.get(runCount);
    }

    private void clearRuns() {
        for (int i = 0; i < runCount; i++) {
            runs.get(i).clear();
        }
        runCount = 0;
    }

    private void writeRound() {
        if (runCount == 0) {
            return;
        }
        try {
            long bytes = write();
            force();
            rounds.add(1);
            disk.written(bytes);
        } catch (IOException | RuntimeException | Error e) {
            // After any kind of failure, it is unknown how much of the round the engine stored.
            fail(e);
        }
    }

    /** Appends and flushes the round, and returns its size in bytes. */
    private long write() throws IOException {
        long begin = clock.nanoTime();
        for (int i = 0; i < runCount; i++) {

            runs.get(i).append();
        }

        engine.flush();
        flushTime.record(clock.nanoTime() - begin);
        long bytes = 0;
        for (int i = 0; i < runCount; i++) {
            WriteRun run = runs.get(i);
            bytes += run.bytes;
            addUnwritten(-run.bytes);
            run.log().flushed(run, touched);
        }
        writtenBytes.add(bytes);
        fireCallbacks();
        return bytes;
    }

    private void force() throws IOException {
        if (!asksForDisk()) {
            return;
        }
        long begin = clock.nanoTime();
        engine.force();
        forceTime.record(clock.nanoTime() - begin);
        for (int i = 0; i < runCount; i++) {
            WriteRun run = runs.get(i);
            if (run.durability == Durability.DISK) {
                run.log().forced(run, touched);
            }
        }
        fireCallbacks();
    }

    private boolean asksForDisk() {
        for (int i = 0; i < runCount; i++) {
            if (runs.get(i).durability == Durability.DISK) {
                return true;
            }
        }
        return false;
    }

    private void fireCallbacks() {
        for (int i = 0; i < touched.size(); i++) {
            touched.get(i).fire();
        }
        touched.clear();
    }

    private void fail(Throwable cause) {
        partitionMetrics.failedRounds.add(1);
        disk.failed(cause);
        LOG.error(
                "Storage engine {} in {}: a write to {} partitions failed; these partitions are"
                        + " reopened and refuse appends until they have recovered",
                engineName,
                directory,
                runCount,
                cause);
        for (int i = 0; replication != null && !hasFailed && i < runCount; i++) {
            replication.writeFailed(runs.get(i).log().info().logId());
        }
        hasFailed = true;
        for (int i = 0; i < runCount; i++) {
            runs.get(i).log().roundFailed(touched);
        }
        directories.suspect(directory);
        fireCallbacks();
    }

    private void finishDetachments() {
        int count = detachments.isEmpty() ? 0 : detachments.size();
        for (Detachment next; count > 0 && (next = detachments.poll()) != null; count--) {
            if (stopped || next.log().isSettled()) {
                if (next.forces() && !stopped) {
                    force(next.log());
                }
                next.done().complete(null);
            } else {
                detachments.add(next); // the log is queued for another round
            }
        }
    }

    private void force(LogStateMachine log) {
        try {
            engine.flush();
            engine.force();
        } catch (IOException | RuntimeException | Error e) {
            LOG.error(
                    "Storage engine {} cannot force a log to disk before an engine change; the log"
                            + " will be reopened",
                    engineName,
                    e);
            log.roundFailed(touched);
            fireCallbacks();
        }
    }

    private record Detachment(LogStateMachine log, boolean forces, CompletableFuture<Void> done) {}

    private record ExtraRound(Round round, CompletableFuture<Void> done) {}
}
