// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.simulation;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.kernel.cluster.replication.EntryProposer;
import io.mortise.kernel.cluster.replication.ReplicaCopy;
import io.mortise.kernel.cluster.replication.ReplicaFaults;
import io.mortise.kernel.cluster.replication.ReplicationOptions;
import io.mortise.kernel.cluster.replication.Replicator;
import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.directory.Directories;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.core.EngineWriter;
import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.kernel.topic.TopicLogs;
import io.mortise.kernel.topic.TopicPolicy;
import io.mortise.spi.protocol.ClientSupervision.Client;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.storage.StorageContext;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.storage.StorageEngineProvider;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.TestMetrics;
import io.mortise.spi.testing.TestStorageContext;
import io.mortise.storage.memory.MemoryStorageProvider;
import io.mortise.storage.segment.SegmentStorageProvider;
import io.netty.buffer.UnpooledByteBufAllocator;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * A member of the simulated cluster from one opening until it is closed. It is assembled, joined
 * and promoted in the same order as in {@code MemberLifecycle} and {@code MemberSupervisor}. Its
 * tasks run only within {@link #runOne}.
 */
final class NodeProcess {
    private static final int MAX_CLOSING_TURNS = 100_000;

    /** The name of a second instance of the segment engine, to which topics can move. */
    static final String SECOND_ENGINE = "second";

    /** The reason why a process ends after a complete copy. */
    static final String COPIED = "it has completed a copy";

    private static final Map<String, String> MEMORY_SETTINGS =
            Map.of("maxBytes", "100000000", "whenFull", "refuse");

    /** The parts of a simulated run that are the same for all its nodes. */
    record Setup(
            int size,
            ReplicationOptions options,
            PlantedDefect defect,
            @Nullable SimulatedBucket bucket) {}

    final int nodeId;
    final FakeClock clock;
    final TestMetrics metrics = new TestMetrics();
    final Loop loop = new Loop();
    final Replicator replicator;
    final GroupLog groupLog;
    final LogHost logs;
    final BrokerTopics topics;
    final SimulatedBucket.@Nullable Client remote;

    private final RandomGenerator random;
    private final SeededScheduler scheduler;
    private final Loop supervisor = new Loop();
    private final List<Mount> mounts = new ArrayList<>();
    private final List<EngineWriter> writers = new ArrayList<>();
    private final Mount postings;
    private @Nullable EntryProposer proposer;
    private @Nullable DeliveryServices services;
    private @Nullable String endReason;
    private long term = -1;
    private boolean joinRefused;
    private boolean closed;

    /** Opens the node on what the disk holds. It joins the group once its logs are open. */
    NodeProcess(
            int nodeId,
            Setup setup,
            FileLayer disk,
            FakeClock clock,
            RandomGenerator random,
            GroupLog groupLog,
            ReplicaFaults faults,
            ReplicaCopy.Sources sources)
            throws IOException {
        this.nodeId = nodeId;
        this.groupLog = groupLog;
        this.clock = clock;
        this.random = random;
        this.scheduler = new SeededScheduler(clock, random);
        Mount states = mount(disk, "data/partitions");
        Mount engine = mount(disk, "data/logs");
        Mount secondEngine = mount(disk, "data/second-logs");
        this.postings = mount(disk, "data/postings");
        var metadataLog =
                new LocalMetadataLog(mount(disk, "data"), "metadata", Life.METADATA_SNAPSHOT_BYTES);
        this.replicator =
                new Replicator(
                        setup.options(),
                        mount(disk, "data/cluster"),
                        metadataLog,
                        faults,
                        clock,
                        scheduler,
                        random,
                        started -> proposer = started,
                        new RoleEvents());
        var topicLogs =
                new TopicLogs(
                        leadership ->
                                new LogHost(
                                        Life.OPTIONS,
                                        clock,
                                        scheduler,
                                        states,
                                        Directories.single(),
                                        metrics,
                                        writers::add,
                                        leadership,
                                        replicator.replicas()));
        this.logs = topicLogs.logs();
        register(setup.defect().wrap(new SegmentStorageProvider()), engine, Life.SEGMENT_SETTINGS);
        register(
                new SecondEngine(setup.defect().wrap(new SegmentStorageProvider())),
                secondEngine,
                Life.SEGMENT_SETTINGS);
        register(new MemoryStorageProvider(), engine, MEMORY_SETTINGS);
        SimulatedBucket bucket = setup.bucket();
        this.remote =
                bucket == null
                        ? null
                        : bucket.new Client(replicator.metadata(), logs, clock, scheduler);
        this.topics =
                new BrokerTopics(
                        replicator.metadata(),
                        TopicPolicy.DEFAULT,
                        topicLogs,
                        topicLogs,
                        nodeId,
                        setup::size,
                        random);
        CompletableFuture.allOf(
                        topics.all().stream()
                                .map(BrokerTopic::opened)
                                .toArray(CompletableFuture<?>[]::new))
                .whenCompleteAsync(
                        (_, _) -> join(setup.defect().wrap(groupLog), sources), supervisor);
    }

    private record SecondEngine(StorageEngineProvider provider) implements StorageEngineProvider {
        @Override
        public String name() {
            return SECOND_ENGINE;
        }

        @Override
        public StorageEngine open(StorageContext context) throws IOException {
            return provider.open(context);
        }
    }

    private Mount mount(FileLayer disk, String folder) throws IOException {
        var mount = new Mount(disk, folder);
        mounts.add(mount);
        return mount;
    }

    private void register(StorageEngineProvider provider, Mount files, Map<String, String> settings)
            throws IOException {
        logs.register(
                provider,
                new TestStorageContext(files, settings, clock, scheduler, random, metrics));
    }

    private void join(GroupLog groupLog, ReplicaCopy.Sources sources) {
        if (replicator.isCopying()) {
            replicator.copy(sources, groupLog);
            return;
        }
        try {
            replicator.start(groupLog);
        } catch (IOException e) {
            joinRefused = true;
            endReason = "it cannot join: " + e.getMessage();
        }
    }

    private void activate(long electedTerm) {
        logs.promote();
        if (remote != null) {
            replicator.metadata().raiseFeatureLevel(FeatureLevel.LATEST);
            topics.allowTieringUnless(() -> null);
            remote.activate(random.nextInt(4) > 0);
        }
        services().order().advanceTo(replicator.trackOrder(services().order()::issued));
        term = electedTerm;
    }

    private final class RoleEvents implements Replicator.Listener {
        @Override
        public void elected(long electedTerm) {
            supervisor.execute(() -> activate(electedTerm));
        }

        @Override
        public void ended(String why) {
            supervisor.execute(() -> endReason = why);
        }

        @Override
        public void copied() {
            ended(COPIED);
        }
    }

    /** Returns true if the node serves clients. It may have been deposed without knowing it. */
    boolean isActive() {
        return term >= 0 && !closed;
    }

    /** Returns the term in which the node was activated, or -1. */
    long term() {
        return term;
    }

    /** Returns the services of a node that has joined. */
    DeliveryServices services() {
        if (services == null) {
            services =
                    new DeliveryServices(
                            topics,
                            new Anybody(),
                            clock,
                            scheduler,
                            new UnpooledByteBufAllocator(false, true), // a crash leaks buffers
                            new Postings(topics, scheduler, postings, metrics, 2, 2_000));
        }
        return services;
    }

    /** Returns the reason why the node must be reopened, or null. */
    @Nullable String endReason() {
        return endReason;
    }

    boolean joinRefused() {
        return joinRefused;
    }

    List<BrokerTopic> topicsByName() {
        return topics.all().stream().sorted(Comparator.comparing(BrokerTopic::name)).toList();
    }

    /**
     * Runs one task. Returns false if there is none.
     *
     * @param writes false to keep the engines' writers waiting, as a slow disk does
     */
    boolean runOne(boolean writes) {
        List<Runnable> choices = new ArrayList<>();
        for (int i = Math.min(scheduler.ready(), 3); i > 0; i--) {
            choices.add(scheduler::runOne);
        }
        for (EngineWriter writer : writers) {
            if (writes && writer.hasWork()) {
                choices.add(writer::runOnce);
            }
        }
        if (loop.hasWork()) {
            choices.add(loop::runOne);
        }
        if (!closed && supervisor.hasWork()) {
            choices.add(supervisor::runOne);
        }
        if (!closed && proposer != null && proposer.hasWork()) {
            choices.add(proposer::runOnce);
        }
        if (choices.isEmpty()) {
            return false;
        }
        choices.get(random.nextInt(choices.size())).run();
        return true;
    }

    /** Detaches the node from its disk, so that {@link #close} only releases memory. */
    void kill() {
        mounts.forEach(Mount::gone);
    }

    /** Leaves the group and closes the logs, which writes their committed batches. */
    void close() {
        closed = true;
        if (remote != null) {
            remote.close();
        }
        try {
            replicator.close();
            closeLogs();
            requireNoPendingCommand();
            replicator.metadata().close();
        } catch (IOException e) {
            // The disk has failed. The next opening must recover from that as from a kill.
            settle();
        }
        if (proposer != null) {
            proposer.run(); // it is stopped, so this only releases an unfinished body
        }
        kill();
    }

    /** Does what {@link LogHost#abandon} does, which would block the only thread. */
    private void closeLogs() {
        List<CompletableFuture<Void>> closing = new ArrayList<>();
        for (BrokerTopic topic : topicsByName()) {
            for (int i = 0; i < topic.partitionCount(); i++) {
                closing.add(logs.close(topic.logId(i)).toCompletableFuture());
            }
        }
        settle();
        if (!closing.stream().allMatch(CompletableFuture::isDone)) {
            throw new Violation(this + ": a partition does not close");
        }
        topics.close();
        logs.close();
        settle();
    }

    /** A metadata command that never completes would block the real node's supervisor. */
    private void requireNoPendingCommand() {
        CompletableFuture<Boolean> last =
                replicator
                        .metadata()
                        .change(_ -> new Metadata.Change<>(List.of(), true))
                        .toCompletableFuture();
        settle();
        if (!last.isDone()) {
            throw new Violation(this + ": a metadata command does not complete");
        }
    }

    private void settle() {
        for (int turns = 0; runOne(true); turns++) {
            if (turns == MAX_CLOSING_TURNS) {
                throw new Violation(this + " never runs out of tasks while it closes");
            }
        }
    }

    @Override
    public String toString() {
        return "node " + nodeId;
    }
}
