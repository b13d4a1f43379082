// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.role;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.broker.BrokerOptions;
import io.mortise.kernel.broker.OrderClockFile;
import io.mortise.kernel.cluster.ClusterFolder;
import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.cluster.group.MemberId;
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
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.LocalCarrier;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.RemoteClaims;
import io.mortise.kernel.node.RestoreMark;
import io.mortise.kernel.partition.file.EpochFloor;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.SystemRandom;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Turns the data directory of a stopped member or standby into a single node's, as after the loss
 * of the majority. May be repeated after a crash.
 */
final class ClusterRecovery {
    private static final int MAGIC = 0x4D524356; // "MRCV"

    private enum Mode {
        /** Only describes the Raft log. */
        INSPECT,
        RECOVER,
        /** The running standby has found that the members do not serve. */
        PROMOTE,
        /** Likewise, and it has every entry. */
        SWITCH,
        /** The directory is a copy of a standby's, and the members still serve. */
        DRILL
    }

    private final BrokerOptions options;
    private final Mode mode;
    private final ClusterConfig config;
    private final DiskFileLayer files;
    private final String where;
    private final SmallFile marker;
    private final RandomGenerator random = SystemRandom.secure();

    /** Null if the member has lost its folder {@code cluster}. */
    private @Nullable RaftFolder raft;

    private Position checkpoint = Position.NONE;
    private Position last = Position.NONE;

    /** True if another site may run the connectors, or the systems behind them may be lost. */
    private boolean pausesConnectors;

    /** True if another broker goes on using the object store. */
    private boolean leavesStore;

    private ClusterRecovery(BrokerOptions options, ClusterConfig config, Mode mode)
            throws IOException {
        this.options = options;
        this.mode = mode;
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
        return run(options, force ? Mode.RECOVER : Mode.INSPECT);
    }

    /** Recovers the data of a standby that is being promoted. */
    static String ofStandby(BrokerOptions options, boolean planned)
            throws IOException, InterruptedException {
        return run(options, planned ? Mode.SWITCH : Mode.PROMOTE);
    }

    /** Recovers a copy of a standby's data, so that it can run beside its cluster. */
    static String forDrill(BrokerOptions options) throws IOException, InterruptedException {
        return run(options, Mode.DRILL);
    }

    /** Reads the members of a locked data directory. */
    static KnownMembers members(BrokerOptions options, DiskFileLayer data) throws IOException {
        ClusterConfig config = requireNonNull(options.config().cluster());
        return KnownMembers.open(
                config.peers(),
                options.config().nodeId(),
                config.standby(),
                data.below(ClusterFolder.NAME),
                SystemRandom.secure());
    }

    private static String run(BrokerOptions options, Mode mode)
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
        return new ClusterRecovery(options, config, mode).recover();
    }

    private String recover() throws IOException, InterruptedException {
        boolean member = DataDirectory.isOfMember(files, where);
        if (!member && !marker.exists()) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST, where + " does not belong to a member of a cluster");
        }
        String description;
        try (DataDirectory _ = lock()) {
            description = inspect();
        }
        if (mode == Mode.INSPECT) {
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
            requireNoActiveNode(config.peers(), Set.of());
            return "node " + nodeId + " has no Raft log";
        }
        DiskFileLayer folder = files.below(ClusterFolder.NAME);
        KnownMembers known = members(options, files);
        leavesStore = mode == Mode.DRILL || known.isSuperseded();
        pausesConnectors = leavesStore || known.isStandby();
        if (mode == Mode.INSPECT || mode == Mode.RECOVER || !known.isStandby()) {
            requireNoActiveNode(known.addresses().values(), known.founders());
        }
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

    private void requireNoActiveNode(Collection<Peer> peers, Set<MemberId> founders)
            throws IOException {
        if (marker.exists()) {
            return;
        }
        if (mode == Mode.DRILL) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST, "a drill needs a copy of a standby's data directory");
        }
        Peer active = ActiveNodeSearch.find(peers, founders, ConfiguredKey.load(options));
        if (active != null) {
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
            metadata.change(image -> new Metadata.Change<>(detachment(image, epoch), true))
                    .toCompletableFuture()
                    .join();
            return !JournalGroup.present(metadata.image()).isEmpty();
        }
    }

    private List<MetadataRecord> detachment(MetadataImage image, int epoch) {
        List<MetadataRecord> records =
                new ArrayList<>(RestoreMark.records(image, epoch, mode == Mode.SWITCH));
        for (ConnectorDefinition it : image.connectors().values()) {
            if (pausesConnectors && !it.paused()) {
                records.add(
                        new MetadataRecord.ConnectorPut(
                                it.name(),
                                it.tenant().name(),
                                it.plugin(),
                                it.topics(),
                                it.settings(),
                                /* paused= */ true));
            }
        }
        if (leavesStore) {
            // Without its claims, the broker is fenced, and only reads from the store.
            records.add(new RemoteClaims(List.of(), false, 0, 0).toRecord());
        }
        return records;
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
