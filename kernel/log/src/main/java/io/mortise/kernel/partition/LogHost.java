// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import io.mortise.kernel.directory.Directories;
import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.partition.callback.CallbackDispatchers;
import io.mortise.kernel.partition.core.BacklogReaders;
import io.mortise.kernel.partition.core.CommitGate;
import io.mortise.kernel.partition.core.CommitPolicy;
import io.mortise.kernel.partition.core.DamagedRange;
import io.mortise.kernel.partition.core.DamagedRanges;
import io.mortise.kernel.partition.core.DiskGuard;
import io.mortise.kernel.partition.core.EngineWriter;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.core.PartitionMetrics;
import io.mortise.kernel.partition.core.Readers;
import io.mortise.kernel.partition.core.RemoteLogs;
import io.mortise.kernel.partition.core.StorageReferences;
import io.mortise.kernel.partition.engine.EngineFinder;
import io.mortise.kernel.partition.engine.HostedEngine;
import io.mortise.kernel.partition.engine.HostedEngines;
import io.mortise.kernel.partition.engine.LogDeletions;
import io.mortise.kernel.partition.engine.LogLocation;
import io.mortise.kernel.partition.engine.Placements;
import io.mortise.kernel.partition.engine.StorageContexts;
import io.mortise.kernel.partition.file.EpochFloor;
import io.mortise.kernel.partition.move.MoveProgress;
import io.mortise.kernel.partition.move.MoveTurns;
import io.mortise.kernel.partition.ring.RingMemory;
import io.mortise.kernel.partition.settings.Generation;
import io.mortise.kernel.partition.settings.PartitionInfo;
import io.mortise.kernel.partition.settings.PartitionOptions;
import io.mortise.kernel.partition.settings.PartitionSettings;
import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.storage.KeyValueSpace;
import io.mortise.spi.storage.KeyValueSpaces;
import io.mortise.spi.storage.SelfTrimming.TrimListener;
import io.mortise.spi.storage.StorageContext;
import io.mortise.spi.storage.StorageEngineProvider;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Hosts the partitions that this node leads or replicates, and the storage engines that store them.
 * The topic registry opens, reconfigures and closes partitions, and the plugin host adds and
 * removes engines, in any order. A partition whose engine is not running refuses requests with
 * {@code STORAGE_UNAVAILABLE} and opens when the engine is registered.
 *
 * <p>Thread-safe. Only {@link #register}, {@link #close()} and the methods that say so block.
 */
public final class LogHost implements AutoCloseable {
    /** The internal topic of held messages. Its writer refuses new ones at a full disk. */
    public static final String HELD_TOPIC = "__mortise_held";

    private static final Logger LOG = LoggerFactory.getLogger(LogHost.class);

    private final PartitionContext context;
    private final Map<LogId, PartitionLog> logs = new ConcurrentHashMap<>();
    private final LeadershipListener leadership;
    private final @Nullable Replicas replicas;
    private final EngineFinder finder = new HostEngineFinder();
    private final HostedEngines engines;
    private final Placements placements;
    private final MoveTurns turns;

    private final LogDeletions doomed;
    private final EngineChecks checks;
    private final LogsByDirectory kept;
    private final LogMaintenance maintenance;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Creates a host with a single directory, which is never probed. */
    public LogHost(
            PartitionOptions options,
            Clock clock,
            Scheduler scheduler,
            FileLayer files,
            Metrics metrics,
            Consumer<EngineWriter> threads,
            LeadershipListener leadership) {
        this(options, clock, scheduler, files, Directories.single(), metrics, threads, leadership);
    }

    /**
     * Creates a host and starts its periodic maintenance.
     *
     * @param files the partition state folder, which only this host may use
     * @param directories the directories that store the logs; the host takes ownership and closes
     *     them
     * @param threads starts a dedicated thread that runs the given writer until it returns
     */
    public LogHost(
            PartitionOptions options,
            Clock clock,
            Scheduler scheduler,
            FileLayer files,
            Directories directories,
            Metrics metrics,
            Consumer<EngineWriter> threads,
            LeadershipListener leadership) {
        this(options, clock, scheduler, files, directories, metrics, threads, leadership, null);
    }

    /**
     * Creates a host whose logs may be replicated.
     *
     * @param replicas the registry of a cluster's member, or null for a single node. A member's
     *     logs open as followers, and lead after {@link #promote}
     */
    public LogHost(
            PartitionOptions options,
            Clock clock,
            Scheduler scheduler,
            FileLayer files,
            Directories directories,
            Metrics metrics,
            Consumer<EngineWriter> threads,
            LeadershipListener leadership,
            @Nullable Replicas replicas) {
        this(
                options,
                clock,
                scheduler,
                files,
                directories,
                metrics,
                threads,
                leadership,
                replicas == null ? new CommitPolicy.Local() : new CommitPolicy.Replicated(),
                replicas);
    }

    LogHost(
            PartitionOptions options,
            Clock clock,
            Scheduler scheduler,
            FileLayer files,
            Directories directories,
            Metrics metrics,
            Consumer<EngineWriter> threads,
            LeadershipListener leadership,
            CommitPolicy commitPolicy,
            @Nullable Replicas replicas) {
        var memory = new RingMemory(options.ringBytes());
        this.context =
                new PartitionContext(
                        options,
                        clock,
                        scheduler,
                        files,
                        directories,
                        new StorageReferences(),
                        memory,
                        new EpochFloor(files),
                        new CallbackDispatchers(),
                        new PartitionMetrics(metrics, memory),
                        new DamagedRanges(
                                metrics,
                                replicas == null ? _ -> {} : replicas.replication()::damaged),
                        commitPolicy,
                        new AtomicReference<>(MemoryBudget.UNLIMITED),
                        new AtomicReference<>(),
                        new Readers(),
                        new CommitGate(),
                        replicas == null ? null : replicas.replication());
        this.replicas = replicas;
        this.leadership = leadership;
        this.engines = new HostedEngines(context, metrics, threads, this::trimsOf);
        this.turns = new MoveTurns(scheduler);
        this.placements = new Placements(context, engines);
        this.doomed = new LogDeletions(context, engines, placements);
        this.checks = new EngineChecks(context, engines);
        this.kept =
                new LogsByDirectory(context, logs.values(), engines, doomed, this::onEngineOpened);
        this.maintenance = new LogMaintenance(context, logs.values(), replicas);
        directories.start(scheduler, kept, options.reopenDelayNanos(), metrics);
    }

    // Engines.

    /**
     * Registers an engine that uses the same context for every directory. Intended for hosts that
     * have only the data directory.
     */
    public Registration register(StorageEngineProvider provider, StorageContext storage)
            throws IOException {
        return register(provider, _ -> storage);
    }

    /**
     * Opens an engine, in every directory if it stores data on disk, and then opens the partitions
     * that wait for it. Closing the registration closes the engine's partitions and then the
     * engine, and then throws an IllegalStateException if the engine has failed to close. Those
     * partitions refuse requests until an engine with the same name is registered.
     *
     * @throws IOException if the engine cannot be opened in the data directory; a failure in
     *     another directory takes only that directory out of service
     * @throws IllegalStateException if an engine with the same name is already running
     */
    public Registration register(StorageEngineProvider provider, StorageContexts contexts)
            throws IOException {
        HostedEngine primary = engines.register(provider, contexts);
        if (primary.onDisk()) {
            context.directories().all().forEach(this::openEnginesIfMounted);
        }
        onEngineOpened(primary);
        var once = new AtomicBoolean();
        return () -> {
            List<Exception> failures =
                    once.compareAndSet(false, true) ? unregister(primary.name()) : List.of();
            if (!failures.isEmpty()) {
                throw new IllegalStateException(
                        "the engine's close threw " + failures.getFirst(), failures.getFirst());
            }
        };
    }

    private TrimListener trimsOf(String engine) {
        return (id, startOffset) -> {
            PartitionLog log = logs.get(id.inGeneration(0));
            if (log != null) {
                log.trimmed(engine, id.generation(), startOffset);
            }
        };
    }

    private void openEnginesIfMounted(LogDirectory directory) {
        if (directory.isPrimary() || directory.id() == null) {
            // The engine is opened in an unmounted directory once a probe mounts it.
            return;
        }
        try {
            engines.openIn(directory).forEach(this::onEngineOpened);
        } catch (IOException | RuntimeException e) {
            LOG.error("Cannot open a storage engine in log directory {}; retrying", directory, e);
            context.directories().suspect(directory);
        }
    }

    /**
     * Runs the deferred deletions of a new engine instance and opens the partitions that use it.
     */
    private void onEngineOpened(HostedEngine hosted) {
        doomed.delete(hosted);
        logs.values().stream()
                .filter(log -> log.control().generations().mayUse(hosted.name()))
                .forEach(log -> context.scheduler().execute(log.control()::open));
    }

    /** Closes an engine, and returns the exceptions that its instances have thrown. */
    private List<Exception> unregister(String engine) {
        List<HostedEngine> leaving = engines.withdraw(engine);
        Refusal why = HostedEngines.absent(engine);
        if (replicas != null && !closed.get() && !logsOf(engine).isEmpty()) {
            replicas.replication().failed(why.message());
        }
        await(logsOf(engine).stream().map(log -> log.control().close(why)).toList());
        return leaving.stream().map(HostedEngines::closeInstance).filter(Objects::nonNull).toList();
    }

    /** Returns the directories that store logs, with the data directory first. */
    public List<LogDirectory> directories() {
        return context.directories().all();
    }

    /**
     * Describes each directory that is out of service and why, including directories that
     * partitions refer to but that are no longer configured.
     */
    public List<String> outOfService() {
        return kept.outOfService();
    }

    /**
     * Sets the memory budget by which partitions refuse new idempotent producers at a full heap.
     */
    public void limitBy(MemoryBudget budget) {
        context.budget().set(budget);
    }

    /** Connects the object store. Call it before a tiered log is opened. */
    public void useRemote(RemoteLogs remote) {
        context.remote().set(remote);
    }

    /** Returns the open logs that are tiered, or still have objects. */
    public List<TieredLog> tieredLogs() {
        return logs.values().stream()
                .filter(
                        log ->
                                (log.info().isTiered()
                                                || log.info().remoteRoot().manifest().hasObjects())
                                        && log.state().isOpen())
                .map(PartitionLog::tier)
                .toList();
    }

    public CommitGate commitGate() {
        return context.commits();
    }

    /** Returns true during {@link #freezeForBackup}. */
    public boolean isFrozen() {
        return maintenance.isFrozen();
    }

    /**
     * Suspends retention, and the compaction of clients' topics, while the condition is false,
     * because holds may still be missing.
     */
    public void retainOnlyWhen(BooleanSupplier condition) {
        context.readers().setRecovered(condition);
    }

    /** Has the default retention and compaction spare the backlogs of these readers. */
    public void spareBacklogsOf(BacklogReaders readers) {
        context.readers().setBacklogs(readers);
    }

    /** Reads the free space of all disks, which other programs may have filled. May block. */
    public void checkDiskSpace() {
        disksInService().forEach(DiskGuard::check);
    }

    /** Describes each directory that {@link #isFull is full}. */
    public List<String> fullDisks() {
        return directories().stream()
                .filter(this::isFull)
                .map(
                        it ->
                                "the disk of directory %s is full, so publishers to its topics are refused. %s"
                                        .formatted(it.path(), DiskGuard.REMEDY))
                .toList();
    }

    /**
     * Returns true if partitions in the directory refuse the records of clients for lack of space.
     */
    public boolean isFull(LogDirectory directory) {
        return directory.offline() == null
                && engines.inDirectory(directory).stream()
                        .anyMatch(
                                engine ->
                                        engine.writer().disk().isFull()
                                                && !logsOf(engine.name()).isEmpty());
    }

    /** Describes each engine whose last write failed, unless its disk is full or offline. */
    public List<String> failedWrites() {
        return disksInService()
                .filter(disk -> !disk.isFull())
                .map(DiskGuard::recentFailure)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Returns the writers of all running engines. */
    public List<EngineWriter> writers() {
        return engines.all().stream().map(HostedEngine::writer).toList();
    }

    private Stream<DiskGuard> disksInService() {
        return engines.all().stream()
                .filter(engine -> engine.directory().offline() == null)
                .map(engine -> engine.writer().disk());
    }

    /** Returns a new tracker of the open transactions of all partitions. */
    public OpenTransactions openTransactions() {
        return new OpenTransactions(logs.values());
    }

    /** Returns the partitions in a directory that are open or waiting to be opened. */
    public List<Partition> keptIn(LogDirectory directory) {
        return kept.in(directory);
    }

    private static void await(List<CompletableFuture<Void>> closing) {
        for (CompletableFuture<Void> one : closing) {
            one.exceptionally(LogHost::report).join();
        }
    }

    private static @Nullable Void report(Throwable e) {
        LOG.error(
                "A partition failed to close cleanly; it may need recovery when it is next opened",
                e);
        return null;
    }

    /** Returns the durability levels that each running engine supports, by engine name. */
    public Map<String, Set<Durability>> engines() {
        Map<String, Set<Durability>> given = new TreeMap<>();
        engines.primaries().forEach(it -> given.put(it.name(), it.engine().durabilities()));
        return given;
    }

    /**
     * Opens a persistent, ordered key-value space that an engine stores alongside its logs. May
     * block.
     *
     * @throws RefusedException if the engine is not running or has no persistent key-value spaces
     */
    public KeyValueSpace openSpace(String engine, String name) throws IOException {
        return running(engine).writer().disk().monitor(requireSpaces(engine).openSpace(name));
    }

    private HostedEngine running(String engine) {
        HostedEngine hosted = engines.primary(engine);
        if (hosted == null) {
            throw HostedEngines.absent(engine).asException();
        }
        return hosted;
    }

    /**
     * Returns the persistent key-value spaces of an engine.
     *
     * @throws RefusedException if it is not running or has none
     */
    public KeyValueSpaces requireSpaces(String engine) {
        KeyValueSpaces spaces = running(engine).ability(KeyValueSpaces.class);
        if (spaces == null || !spaces.persistent()) {
            throw new RefusedException(
                    Reason.UNSUPPORTED,
                    "Storage engine "
                            + engine
                            + " keeps no ordered keys (it has no persistent key-value store)");
        }
        return spaces;
    }

    /** Returns the sorted names of the engines that partitions need but that are not running. */
    public List<String> missingEngines() {
        if (!context.references().hasEngine(engine -> engines.primary(engine) == null)) {
            return List.of();
        }
        return logs.values().stream()
                .flatMap(log -> log.control().generations().neededEngines())
                .distinct()
                .filter(engine -> engines.primary(engine) == null)
                .sorted()
                .toList();
    }

    /** Returns the partitions that need an engine and therefore prevent its removal. */
    public List<LogId> keptBy(String engine) {
        return logsOf(engine).stream().map(PartitionLog::logId).toList();
    }

    /** Returns how far some partitions are from having all their records in an engine. */
    public MoveProgress moveProgress(List<LogId> partitions, String engine) {
        MoveProgress sum = MoveProgress.COMPLETE;
        for (LogId id : partitions) {
            PartitionLog log = logs.get(id);
            sum =
                    sum.plus(
                            log == null
                                    ? MoveProgress.unknown(
                                            1, "partition " + id.partition() + " is not open")
                                    : log.move().progress(engine));
        }
        return sum;
    }

    /** Returns true if a partition needs an engine, or if its generations are not known yet. */
    public boolean mayNeed(LogId id, String engine) {
        PartitionLog log = logs.get(id);
        return log == null
                || !log.control().generations().known()
                || log.control().generations().needs(engine);
    }

    private List<PartitionLog> logsOf(String engine) {
        return logs.values().stream()
                .filter(log -> log.control().generations().needs(engine))
                .toList();
    }

    /** Returns the reason why a topic cannot use this engine and durability, or null if it can. */
    public @Nullable Refusal refusal(String engine, Durability durability) {
        if (durability == Durability.NONE) {
            return new Refusal(
                    Reason.INVALID_CONFIG,
                    "Durability NONE is not supported because it stores no log; use MEMORY, OS or"
                            + " DISK");
        }
        HostedEngine hosted = engines.primary(engine);
        if (hosted == null) {
            return HostedEngines.absent(engine);
        }
        if (!hosted.engine().durabilities().contains(durability)) {
            return new Refusal(
                    Reason.INVALID_CONFIG,
                    "Storage engine "
                            + engine
                            + " does not support durability "
                            + durability
                            + "; it supports "
                            + hosted.engine().durabilities());
        }
        return null;
    }

    /**
     * Makes an engine read and verify all its data, one directory at a time. Blocks until the check
     * is complete.
     *
     * @throws RefusedException if the engine is not running or does not support checks
     */
    public EngineCheck check(String engine) {
        return checks.check(engine, logsOf(engine));
    }

    /**
     * Returns the damaged ranges that readers have found, except those that are no longer part of
     * their log.
     */
    public List<DamagedRange> damaged() {
        for (LogId id : context.damage().logs()) {
            PartitionLog log = logs.get(id);
            if (log != null && log.storage() != null) {
                context.damage().keep(id, log.logStartOffset(), log.logEndOffset());
            }
        }
        return context.damage().all();
    }

    /** Returns the names of the running engines that support integrity checks. */
    public List<String> checkable() {
        return checks.checkable();
    }

    // Partitions.

    /**
     * Opens a partition, creating its log if it does not exist.
     *
     * @param leaderEpoch the minimum leader epoch; a higher one is used if an earlier process on
     *     this node led any partition under this epoch or a later one
     * @return a stage that completes when the partition is the leader, or when it cannot be yet and
     *     refuses appends with the reason; it fails with a {@link io.mortise.spi.RefusedException}
     *     if the partition's settings prevent it from ever opening
     */
    public CompletionStage<Partition> open(LogId id, Topic topic, int leaderEpoch) {
        PartitionSettings settings = PartitionSettings.of(topic);
        Refusal refusal = refusal(settings.engine(), settings.durability());
        if (refusal != null && refusal.reason() == Reason.INVALID_CONFIG) {
            if (replicas != null) {
                replicas.replication().failed(topic + " cannot be opened: " + refusal.message());
            }
            return CompletableFuture.failedFuture(refusal.asException());
        }
        var log =
                new PartitionLog(
                        new PartitionInfo(topic, id, settings, context.references()::addEngine),
                        leaderEpoch,
                        context,
                        finder,
                        turns,
                        leadership,
                        replicas);
        PartitionLog present = logs.putIfAbsent(id, log);
        if (present != null) {
            return CompletableFuture.completedFuture(present);
        }
        Replica replica = log.replica();
        if (replicas != null && replica != null) {
            replicas.add(replica);
        }
        return runAsync(() -> openNow(log));
    }

    /** Makes all replicated logs leaders, after this node has won an election. May block. */
    public void promote() {
        logs.values().forEach(log -> log.control().promote());
    }

    /**
     * Closes all replicated logs after this node has left the group. Their committed batches are
     * written, and the other appends fail with {@code why}. Blocks until the logs are closed.
     */
    public void abandon(Refusal why) {
        await(logs.values().stream().map(log -> log.control().end(why)).toList());
    }

    private <T extends @Nullable Object> CompletableFuture<T> runAsync(Supplier<T> work) {
        return CompletableFuture.completedFuture(null)
                .thenApplyAsync(_ -> work.get(), context.scheduler()::execute);
    }

    private static Partition openNow(PartitionLog log) {
        log.control().open();
        return log;
    }

    /** Provides the engine lookups and deletions that {@code Generations} needs. */
    private final class HostEngineFinder implements EngineFinder {
        @Override
        public HostedEngine find(LogLocation location, List<Generation> of, String name)
                throws IOException {
            HostedEngine primary = engines.primary(name);
            if (primary == null) {
                throw HostedEngines.absent(name).asException();
            }
            String at = location.place(placements, of, primary);
            HostedEngine hosted = engines.find(name, at);
            if (hosted == null) {
                throw context.directories().unavailableReason(at).asException();
            }
            return hosted;
        }

        @Override
        public void delete(LogLocation location, LogId id, String engine) {
            doomed.delete(location, id, engine);
        }
    }

    /** Returns the partition if it is open or being opened, and null otherwise. */
    public @Nullable Partition find(LogId id) {
        return logs.get(id);
    }

    /** Returns the partition if it is open, whether it leads or follows, and null otherwise. */
    public @Nullable Partition findOpen(LogId id) {
        PartitionLog log = logs.get(id);
        return log != null && log.state().isOpen() ? log : null;
    }

    /** Applies the topic's changed settings to a partition. */
    public CompletionStage<Void> reconfigure(LogId id) {
        PartitionLog log = logs.get(id);
        if (log == null) {
            return CompletableFuture.completedFuture(null);
        }
        return runAsync(
                () -> {
                    log.control().configure();
                    return null;
                });
    }

    /** Closes a partition after writing all its sequenced batches. */
    public CompletionStage<Void> close(LogId id) {
        PartitionLog log = logs.remove(id);
        return log == null ? CompletableFuture.completedFuture(null) : close(log);
    }

    private static CompletableFuture<Void> close(PartitionLog log) {
        return log.control()
                .end(
                        new Refusal(
                                Reason.NOT_LEADER, log.info().label() + " is closed on this node"));
    }

    /**
     * Closes a partition and deletes its log. The deletion is deferred if the engine or directory
     * is unavailable.
     */
    public CompletionStage<Void> delete(LogId id) {
        PartitionLog log = logs.remove(id);
        if (log == null) {
            return CompletableFuture.completedFuture(null);
        }
        if (replicas != null) {
            replicas.remove(id);
        }
        return log.control()
                .delete()
                .whenComplete(
                        (_, _) -> {
                            placements.forget(log.info());
                            if (replicas != null) {
                                replicas.deletionEnded();
                            }
                        });
    }

    /** Closes all partitions and then all engines. Blocks until all data is written. */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        maintenance.close();
        var leaving = new Refusal(Reason.SHUTTING_DOWN, "This node is shutting down");
        await(logs.values().stream().map(log -> log.control().close(leaving)).toList());
        logs.clear();
        engines.primaries().forEach(it -> unregister(it.name()));
        context.directories().close();
        context.metrics().close();
    }

    // Maintenance.

    /**
     * Keeps records in place until the returned registration is closed, so that all logs can be
     * copied one after the other. Blocks while a log is being compacted.
     *
     * <p>Compaction is suspended because it could remove a value whose replacement is beyond the
     * copied range. {@linkplain io.mortise.spi.broker.RetentionHold.Policy#RESCUE Rescues} are
     * suspended because a record could leave its log before that log is copied, and would then be
     * missing where a restored broker looks for it.
     */
    public Registration freezeForBackup() {
        return maintenance.freeze();
    }
}
