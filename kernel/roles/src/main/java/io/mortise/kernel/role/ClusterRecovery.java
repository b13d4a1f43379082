// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.role;

import io.mortise.kernel.broker.BrokerOptions;
import io.mortise.kernel.broker.OrderClockFile;
import io.mortise.kernel.cluster.ClusterFolder;
import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.cluster.member.ActiveNodeSearch;
import io.mortise.kernel.cluster.member.KnownMembers;
import io.mortise.kernel.cluster.ratis.RaftFolder;
import io.mortise.kernel.cluster.replication.CheckpointFile;
import io.mortise.kernel.cluster.replication.OfflineReplay;
import io.mortise.kernel.cluster.replication.ReplicaFaults;
import io.mortise.kernel.cluster.replication.Replicator;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.directory.SmallFile;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.LocalCarrier;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.node.RestoreMark;
import io.mortise.kernel.partition.file.EpochFloor;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.SystemRandom;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Collection;
import java.util.random.RandomGenerator;

/**
 * Turns a stopped member's data directory into a single node's, after its cluster has lost its
 * majority. May be repeated after a crash.
 */
final class ClusterRecovery {
    private static final int MAGIC = 0x4D524356; // "MRCV"

    private final BrokerOptions options;
    private final ClusterConfig config;
    private final DiskFileLayer files;
    private final String where;
    private final SmallFile marker;
    private final RandomGenerator random = SystemRandom.secure();

    /** Null if the member has lost its folder {@code cluster}. */
    private @Nullable RaftFolder raft;

    private Position checkpoint = Position.NONE;
    private Position last = Position.NONE;

    private ClusterRecovery(BrokerOptions options, ClusterConfig config) throws IOException {
        this.options = options;
        this.config = config;
        this.files = new DiskFileLayer(options.data());
        this.where = files.root().toString();
        this.marker = new SmallFile(files, "", DataDirectory.RECOVERING, MAGIC, 1);
    }

    /**
     * Recovers the data directory, and returns a description of its Raft log. Blocks.
     *
     * @throws RefusedException with that description if {@code force} is false
     */
    static String run(BrokerOptions options, boolean force)
            throws IOException, InterruptedException {
        ClusterConfig config = options.config().cluster();
        if (config == null) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "mortise.yaml has no section 'cluster', which is needed to ask the other nodes."
                            + " Use the configuration with which the member ran");
        }
        if (config.journal() != null) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "a journal group is not recovered. Start its surviving nodes, and run 'mortise"
                            + " cluster remove --group "
                            + config.journal().group()
                            + "' on a member");
        }
        return new ClusterRecovery(options, config).run(force);
    }

    private String run(boolean force) throws IOException, InterruptedException {
        boolean member = DataDirectory.isOfMember(files, where);
        if (!member && !marker.exists()) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST, where + " does not belong to a member of a cluster");
        }
        String description;
        try (DataDirectory _ = lock()) {
            description = inspect();
        }
        if (!force) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    description
                            + ". Nothing was changed. Choose the surviving node with the highest"
                            + " term and then the highest index, and run this command there with"
                            + " --force. Messages that only the other nodes have are then lost, and"
                            + " those nodes must return with empty data directories");
        }
        if (member) {
            applyRaftLog();
        }
        try (DataDirectory directory = lock()) {
            if (leaveGroup()) {
                description +=
                        ". Its journal groups may have the only copy of recent records, which only"
                                + " a cluster can read, so keep those groups";
            }
            directory.setMember(false);
            ClusterFolder.setAside(files);
            marker.delete();
        }
        return description;
    }

    private DataDirectory lock() throws IOException {
        return DataDirectory.openAsMember(files, where, options.config().nodeId(), random);
    }

    private String inspect() throws IOException {
        int nodeId = options.config().nodeId();
        if (!ClusterFolder.hasMembers(files)) {
            requireNoActiveNode(config.peers());
            return "node " + nodeId + " has no Raft log";
        }
        DiskFileLayer folder = files.below(ClusterFolder.NAME);
        KnownMembers known = KnownMembers.open(config.peers(), nodeId, folder, random);
        requireNoActiveNode(known.addresses().values());
        var stored = new CheckpointFile(folder);
        if (stored.hasUnfinishedCopy()) {
            throw new RefusedException(
                    Reason.CORRUPT,
                    "node "
                            + nodeId
                            + " has not finished copying from another node. Recover another node,"
                            + " or restore a backup");
        }
        checkpoint = stored.position();
        raft = new RaftFolder(folder, known.roster().group());
        last = raft.read(checkpoint, (_, _) -> {});
        if (last.index() < 0 && raft.hasSegmentAfter(0)) {
            throw new RefusedException(
                    Reason.CORRUPT,
                    "the checkpoint of node "
                            + nodeId
                            + " is damaged, so its Raft log cannot be applied. Recover another"
                            + " node. If there is none, move the folder cluster out of the data"
                            + " directory and repeat this command, which loses the messages of the"
                            + " last seconds");
        }
        return "the Raft log of node %d ends at term %d, index %d%s"
                .formatted(
                        nodeId,
                        last.term(),
                        last.index(),
                        raft.hasSegmentAfter(last.index() + 1)
                                ? ", and its later entries are lost to damage"
                                : "");
    }

    private void requireNoActiveNode(Collection<Peer> peers) throws IOException {
        Peer active = ActiveNodeSearch.find(peers, ConfiguredKey.load(options));
        if (active != null && !marker.exists()) {
            throw new RefusedException(
                    Reason.IN_USE,
                    "node %s is active, so the cluster has a majority and needs no recovery. Start this node; a lost disk is replaced by starting its node empty"
                            .formatted(ClusterConfig.format(active)));
        }
    }

    /** Applies all entries, because acknowledged ones may not have reached the engines. */
    private void applyRaftLog() throws IOException, InterruptedException {
        try (var opened = new MemberLifecycle(options, new NoRoles(), new ReplicaFaults())) {
            opened.logsOpened().join();
            if (last.index() < 0
                    && opened.node().core().environment().metadata().image().version() == 0) {
                throw new RefusedException(
                        Reason.INVALID_REQUEST,
                        where
                                + " holds no data of a cluster. Recover another node, or restore a"
                                + " backup");
            }
            OfflineReplay replay = opened.cluster().replicator().replayOffline();
            // The engines now receive entries that the group may never commit.
            opened.node().directory().raiseFormatVersion(DataDirectory.FORMAT_VERSION, where);
            marker.write(new byte[0]);
            if (raft != null) {
                raft.read(checkpoint, replay::apply);
            }
            OrderClockFile.write(files, replay.finish());
        }
    }

    /** Returns true if the cluster has journal groups. */
    private boolean leaveGroup() throws IOException {
        int epoch =
                new EpochFloor(files.below("partitions"))
                        .reserveAtLeast(Math.toIntExact(last.term() + RestoreMark.EPOCH_MARGIN));
        try (var scheduler = new VirtualThreadScheduler("mortise-recover");
                var metadata = Metadata.open(LocalCarrier.open(files), scheduler, random)) {
            metadata.change(image -> new Metadata.Change<>(RestoreMark.records(image, epoch), true))
                    .toCompletableFuture()
                    .join();
            return !JournalGroup.present(metadata.image()).isEmpty();
        }
    }

    /** A node that joins no group gets no role, and the replay itself reports a log that fails. */
    private static final class NoRoles implements Replicator.Listener {
        @Override
        public void elected(long term) {}

        @Override
        public void ended(String why) {}

        @Override
        public void copied() {}
    }
}
