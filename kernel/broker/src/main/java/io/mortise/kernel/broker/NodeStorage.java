// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.config.Features;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.directory.Directories;
import io.mortise.kernel.directory.LogDirectoryIdentity;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.node.Closings;
import io.mortise.kernel.node.ClusterPeers;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.node.NodeService;
import io.mortise.kernel.node.NodeServices;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.node.RemoteService;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.Replicas;
import io.mortise.kernel.plugin.ConfiguredNames;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.runtime.DedicatedThreads;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.kernel.topic.EngineCatalog;
import io.mortise.kernel.topic.TopicLogs;
import io.mortise.kernel.topic.TopicPolicy;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TopicId;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;

/** Opens the storage engines, the logs and the topics of a single node or a member. */
public final class NodeStorage {
    private static final Logger LOG = LoggerFactory.getLogger(NodeStorage.class);

    private final BrokerOptions options;
    private final CurrentConfig config;
    private final NodeCore core;
    private final PluginEnvironment environment;
    private final PluginHost plugins;
    private final Closings closings;
    private final DataDirectory directory;
    private final Readiness readiness;
    private final LogDisks disks;
    private final TopicLogs logs;
    private volatile @Nullable BrokerTopics topics;
    private volatile Function<String, List<String>> otherNodes = _ -> List.of();
    private volatile Function<String, @Nullable String> absenceOnOtherNodes = _ -> null;

    /**
     * Starts the storage plugins and the optional services.
     *
     * @param replicas null on a single node
     */
    public NodeStorage(
            NodeRuntime runtime,
            NodeCore core,
            DataDirectory directory,
            @Nullable Replicas replicas)
            throws IOException, InterruptedException {
        this.options = runtime.options();
        this.config = runtime.config();
        this.core = core;
        this.environment = core.environment();
        this.plugins = core.plugins();
        this.closings = core.closings();
        this.directory = directory;
        ConfiguredNames.check(options.config(), plugins.descriptors()).forEach(LOG::warn);
        requireStorage();
        this.readiness = new Readiness(plugins, "'mortise plugin list'");
        this.disks = options.logDisks(core.files());
        this.logs = openLogs(replicas);
        for (NodeService service : core.services().all()) {
            service.open(core, logs.logs());
        }
        requireStateIndex();
    }

    /**
     * Takes ownership of the metadata, and keeps the directory's format version in step with it.
     *
     * @throws RefusedException if the metadata needs an absent feature
     */
    public static void adopt(Metadata metadata, NodeRuntime runtime, DataDirectory directory) {
        runtime.closings().push(metadata);
        NodeServices.requireFeatures(metadata.image());
        metadata.meter(runtime.metrics().kernel());
        String where = runtime.files().root().toString();
        metadata.onChange(
                (before, after, _) -> {
                    if (!before.featureLevel().equals(after.featureLevel())
                            && after.featureLevel().includes(FeatureLevel.MINIMUM)) {
                        runtime.scheduler()
                                .execute(
                                        () ->
                                                raiseFormatVersion(
                                                        directory, after.featureLevel(), where));
                    }
                });
    }

    private static void raiseFormatVersion(
            DataDirectory directory, FeatureLevel level, String where) {
        try {
            directory.raiseFormatVersion(level.formatVersion(), where);
        } catch (IOException failed) {
            // Earlier releases refuse the level in the metadata, too.
            LOG.warn("Cannot raise the format version; the next start tries again", failed);
        }
    }

    public TopicLogs logs() {
        return logs;
    }

    /** Considers which engines the other members need, and which features they lack. */
    public void askOtherNodesOf(ClusterPeers cluster) {
        otherNodes = cluster::engineUsers;
        absenceOnOtherNodes = cluster::absence;
    }

    private @Nullable String tieringObstacle() {
        RemoteService remote = core.services().find(RemoteService.class);
        if (remote == null) {
            return Features.installed().absence(Features.REMOTE);
        }
        String obstacle = remote.tieringObstacle();
        return obstacle != null ? obstacle : absenceOnOtherNodes.apply(Features.REMOTE);
    }

    /** Opens the topics, which begins to open their logs. */
    public NodeComponents openTopics(TopicPolicy policy, EngineCatalog engines, IntSupplier nodes) {
        try {
            options.config().topics().checkDefaultEngine(logs.engines());
        } catch (RefusedException unusable) {
            LOG.warn(
                    "Topics cannot be created with topics.defaults: {}",
                    unusable.refusal().message());
        }
        var opened =
                closings.add(
                        new BrokerTopics(
                                environment.metadata(),
                                policy,
                                engines,
                                logs,
                                directory.nodeId(),
                                nodes,
                                environment.random()),
                        BrokerTopics::close);
        topics = opened;
        opened.allowTieringUnless(this::tieringObstacle);
        var protocols = new RunningProtocols();
        var alarms =
                closings.add(
                        new LogNodeAlarms(core, logs.logs(), protocols, this::topicName),
                        LogNodeAlarms::close);
        return new NodeComponents(
                options,
                config,
                core,
                directory,
                protocols,
                readiness,
                disks,
                logs.logs(),
                opened,
                this::topicName,
                alarms.transactions());
    }

    /** Reports the alarms, the disks and the state of {@code /health/ready}. */
    public void monitor(BooleanSupplier acceptsClients) {
        core.alarms().meter(environment.metrics().kernel());
        readiness.alarms(core.alarms()::active);
        Monitoring.health(environment.metrics().kernel(), acceptsClients, plugins);
        Monitoring.disks(environment.metrics().kernel(), logs.logs(), disks);
    }

    /**
     * Refuses to start without a storage plugin, because every topic and session would fail with an
     * obscure error.
     */
    private void requireStorage() {
        if (plugins.descriptors().stream().noneMatch(it -> it.kind() == PluginKind.STORAGE)) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    options.bundles() == null
                            ? "there is no storage plugin on the class path, or none among those"
                                    + " asked for: add the artifact"
                                    + " io.mortise:mortise-storage-segment, or"
                                    + " mortise-storage-memory for a broker without persistence"
                            : "the directory of plugins "
                                    + options.bundles()
                                    + " holds no storage plugin, and none was installed: name"
                                    + " another with --plugins");
        }
    }

    /** Checks {@code state.index} now, because a member opens it only when it is elected. */
    private void requireStateIndex() {
        try {
            if (!options.stateIndex().isEmpty()) {
                logs.logs().requireSpaces(options.stateIndex());
            }
        } catch (RefusedException refused) {
            throw options.invalidStateIndex(refused.refusal().message());
        }
    }

    private TopicLogs openLogs(@Nullable Replicas replicas)
            throws IOException, InterruptedException {
        DiskFileLayer files = core.files();
        Path blocked = files.findUnwritableFolder("partitions");
        if (blocked != null) { // The logs would be retried for ever.
            throw new RefusedException(
                    Reason.STORAGE_UNAVAILABLE,
                    blocked
                            + " is not a writable folder; make the data directory writable for the"
                            + " broker's user");
        }
        DiskFileLayer states = files.below("partitions");
        var identity = new LogDirectoryIdentity(directory.clusterId(), directory.nodeId());
        Directories directories =
                Directories.open(
                        disks.primary(), disks.others(), states, identity, environment.random());
        // It marks the writers of a scratch broker.
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        var opened =
                new TopicLogs(
                        leadership ->
                                new LogHost(
                                        options.partitions(),
                                        environment.clock(),
                                        environment.scheduler(),
                                        states,
                                        directories,
                                        environment.metrics().kernel(),
                                        writer ->
                                                DedicatedThreads.start(
                                                        "mortise-writer-" + writer.name(),
                                                        loader,
                                                        writer),
                                        leadership,
                                        replicas));
        closings.push(opened.logs());
        // Queues protect their messages from retention only after they are recovered.
        opened.logs().retainOnlyWhen(readiness::areSessionsReplayed);
        plugins.register(
                new StorageActivator(
                        environment,
                        opened.logs(),
                        disks,
                        this::topicName,
                        engine -> otherNodes.apply(engine),
                        options.stateIndex()));
        plugins.start(EnumSet.of(PluginKind.STORAGE));
        return opened;
    }

    private String topicName(TopicId id) {
        BrokerTopics known = topics;
        BrokerTopic topic = known == null ? null : known.find(id);
        return topic == null ? id.toString() : topic.name();
    }
}
