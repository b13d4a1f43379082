// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.role;

import io.mortise.kernel.broker.BrokerOptions;
import io.mortise.kernel.broker.NodeComponents;
import io.mortise.kernel.broker.OrderClockFile;
import io.mortise.kernel.broker.SingleNodeLifecycle;
import io.mortise.kernel.cluster.ClusterDefinitions;
import io.mortise.kernel.cluster.ClusterFolder;
import io.mortise.kernel.cluster.member.Roster;
import io.mortise.kernel.cluster.replication.CheckpointFile;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.metadata.LocalCarrier;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.partition.Replicas;
import io.mortise.kernel.partition.core.Replication;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.SystemRandom;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.spi.Durability;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Turns the data of a single node into that of a new cluster's only voter. The directory remains a
 * valid single node's until the last step, so a crash or a refusal leaves nothing to repair.
 */
final class ClusterFounder {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterFounder.class);

    private final Map<Replicas.Key, Replication.Range> ranges = new LinkedHashMap<>();
    private int highestEpoch = 1;

    private ClusterFounder() {}

    /**
     * Converts the closed data directory. Blocks.
     *
     * @throws RefusedException if a cluster cannot replicate the data
     */
    static void convert(BrokerOptions options, Roster roster)
            throws IOException, InterruptedException {
        var founder = new ClusterFounder();
        var files = new DiskFileLayer(options.data());
        if (LocalCarrier.hasGroup(files)) {
            throw refusal(
                    "its metadata is stored with 'metadata.carrier: ratis'",
                    "create a backup, and restore that without the section 'metadata'");
        }
        long metadataVersion;
        try (var single = new SingleNodeLifecycle(options)) {
            NodeComponents node = single.node();
            single.logsOpened().join();
            for (BrokerTopic topic : node.topics().all()) {
                founder.add(topic, node.logs().engines());
            }
            Metadata metadata = node.core().environment().metadata();
            metadata.nameCluster(node.directory().clusterId()).toCompletableFuture().join();
            metadata.change(
                            image ->
                                    new Metadata.Change<>(
                                            ClusterDefinitions.founding(
                                                    image, roster, options.config().topics()),
                                            true))
                    .toCompletableFuture()
                    .join();
            metadataVersion = metadata.image().version();
        }
        // The engines have forced their logs when they were closed.
        try (var directory =
                DataDirectory.openAsMember(
                        files,
                        files.root().toString(),
                        options.config().nodeId(),
                        SystemRandom.secure())) {
            new CheckpointFile(files.below(ClusterFolder.NAME))
                    .writeFirst(
                            founder.highestEpoch,
                            OrderClockFile.read(files),
                            metadataVersion,
                            founder.ranges);
            directory.setMember(true);
        }
        LOG.info("This node has founded a cluster with its data, which the other nodes now copy");
    }

    private void add(BrokerTopic topic, Map<String, Set<Durability>> engines) {
        String engine = topic.engineOf(topic.generation());
        Set<Durability> durabilities = engines.getOrDefault(engine, Set.of());
        boolean forces = durabilities.contains(Durability.DISK);
        if (!forces && durabilities.contains(Durability.OS)) {
            throw refusal(
                    "the engine '%s' of topic '%s' cannot force its data"
                            .formatted(engine, topic.name()),
                    "move the topic to another engine");
        }
        for (int index = 0; index < topic.partitionCount(); index++) {
            Partition partition = topic.partition(index);
            if (partition == null) {
                throw refusal(
                        "partition %d of topic '%s' cannot be opened"
                                .formatted(index, topic.name()),
                        "correct the cause that its log names");
            }
            var range = new Replication.Range(partition.logStartOffset(), partition.logEndOffset());
            if (!forces && range.start() < range.end()) {
                throw refusal(
                        "topic '%s' has moved to memory, and still has records on disk"
                                .formatted(topic.name()),
                        "move the topic back or delete those records");
            }
            if (range.end() > 0) {
                ranges.put(new Replicas.Key(topic.id(), index), range);
            }
            highestEpoch = Math.max(highestEpoch, partition.leaderEpoch());
        }
    }

    private static RefusedException refusal(String cause, String remedy) {
        return new RefusedException(
                Reason.INVALID_CONFIG,
                "this node cannot become a cluster, because %s. Start it without the section 'cluster', %s, and try again"
                        .formatted(cause, remedy));
    }
}
