// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.role;

import io.mortise.kernel.broker.NodeComponents;
import io.mortise.kernel.cluster.ClusterDefinitions;
import io.mortise.kernel.cluster.ClusterFolder;
import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.StandbyStatus;
import io.mortise.kernel.cluster.member.NodeInventory;
import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.NodeRole;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.cluster.member.StandbyReport;
import io.mortise.kernel.cluster.replication.CheckpointFile;
import io.mortise.kernel.directory.SmallFile;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.partition.settings.WritePath;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.kernel.topic.TopicPolicy;
import io.mortise.spi.Durability;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/**
 * Finds out whether this standby could be promoted, and what it would lack. It also stores its
 * measurement of the lag and fingerprints of the members' settings for access, which must outlast a
 * restart after the loss of the members. Thread-safe.
 */
final class StandbyAssessment implements AutoCloseable {
    private static final int MAGIC = 0x4D43_5342; // "MCSB"
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_NAMED_TOPICS = 10;

    private final NodeComponents node;
    private final ClusterNode cluster;
    private final SharedSettings settings;
    private final CheckpointFile checkpoint;
    private final SmallFile timeFile;
    private final Registration refreshing;

    /** Held during a refresh, so that no file is written after {@link #close}. */
    private final ReentrantLock lock = new ReentrantLock();

    private volatile StandbyReport report;
    private boolean closed;

    /** Null until an active node has been seen. */
    private @Nullable Access clusterAccess;

    /** The fingerprints of users.yaml and of the section {@code security}. */
    private record Access(short users, short security) {
        /** The fingerprints are too short to confirm a guessed password. */
        static Access of(NodeInventory inventory, Map<String, String> digests) {
            return new Access(
                    (short) inventory.users().hashCode(),
                    (short) Objects.hashCode(digests.get(SharedSettings.SECURITY)));
        }
    }

    StandbyAssessment(NodeComponents node, ClusterNode cluster, SharedSettings settings)
            throws IOException {
        DiskFileLayer folder = node.core().files().below(ClusterFolder.NAME);
        this.node = node;
        this.cluster = cluster;
        this.settings = settings;
        this.checkpoint = new CheckpointFile(folder);
        this.timeFile = new SmallFile(folder, "", "complete", MAGIC, 1);
        ByteBuffer stored = timeFile.read();
        this.report =
                new StandbyReport(
                        checkpoint.hasUnfinishedCopy(),
                        "it is opening its logs",
                        List.of(),
                        stored == null ? 0 : stored.getLong());
        this.clusterAccess =
                stored != null && stored.hasRemaining()
                        ? new Access(stored.getShort(), stored.getShort())
                        : null;
        this.refreshing =
                node.core().environment().scheduler().repeat(this::refresh, REFRESH_NANOS);
        refresh();
    }

    /** Returns the result of the last second. Does not block. */
    StandbyReport report() {
        return report;
    }

    /** Assesses the node now. Does nothing on a member. May block. */
    void refresh() {
        lock.lock();
        try {
            if (!closed && cluster.members().isStandby()) {
                boolean copying = checkpoint.hasUnfinishedCopy();
                long completeMillis = store();
                report = new StandbyReport(copying, obstacle(copying), gaps(), completeMillis);
            }
        } catch (IOException failed) {
            report =
                    new StandbyReport(
                            report.copying(),
                            "its disk fails: " + PlainFailure.text(failed),
                            report.gaps(),
                            report.completeMillis());
        } finally {
            lock.unlock();
        }
    }

    /** Returns the time before which this node has everything. */
    private long store() throws IOException {
        StandbyStatus own = cluster.status().standby(cluster.nodeId());
        Long measured = own == null ? null : own.completeMillis();
        long millis = measured == null ? report.completeMillis() : measured;
        Access access = activeAccess();
        if (millis != report.completeMillis() || !Objects.equals(access, clusterAccess)) {
            ByteBuffer body =
                    ByteBuffer.allocate(Long.BYTES + (access == null ? 0 : 2 * Short.BYTES))
                            .putLong(millis);
            if (access != null) {
                body.putShort(access.users()).putShort(access.security());
            }
            timeFile.write(body.array());
            clusterAccess = access;
        }
        return millis;
    }

    private @Nullable Access activeAccess() {
        for (PeerStatus member : cluster.peers()) {
            NodeReport reported = member.currentReport();
            if (reported != null && reported.role() == NodeRole.ACTIVE) {
                return Access.of(reported.inventory(), reported.settings());
            }
        }
        return clusterAccess;
    }

    private @Nullable String obstacle(boolean copying) {
        if (copying || !cluster.members().hasEntered() || cluster.replicator().appliedIndex() < 0) {
            return "it has not finished copying the cluster's data";
        }
        if (!node.logs().fullDisks().isEmpty()) {
            return "its disk is full";
        }
        NodeInventory inventory = settings.inventory();
        Access access = Access.of(inventory, settings.digests());
        Access wanted = Objects.requireNonNullElse(clusterAccess, access);
        // The promoted node imports its own file, which could bring removed users back.
        if (!inventory.users().isEmpty() && access.users() != wanted.users()) {
            return "its users.yaml differs from the cluster's. Copy that file, or remove its own";
        }
        if (access.security() != wanted.security()) {
            return "its section security differs from the cluster's";
        }
        TopicPolicy own = node.options().config().topics();
        String topics = ClusterDefinitions.text(ClusterDefinitions.topics(image(), own));
        // The promoted node adopts its own section, whose retention could delete records.
        return topics.equals(ClusterDefinitions.text(own))
                ? null
                : "its section topics differs from the cluster's, which is " + topics;
    }

    private List<String> gaps() {
        List<String> gaps = new ArrayList<>();
        Map<String, Set<Durability>> engines = node.logs().engines();
        addGap(
                gaps,
                "the records of topics in memory",
                it ->
                        !engines.getOrDefault(it.engineOf(it.generation()), Set.of(Durability.DISK))
                                .contains(Durability.DISK));
        MetadataImage image = image();
        if (settings.inventory().remoteEpoch() == 0) {
            addGap(
                    gaps,
                    "the records in the cluster's object store, which it does not see",
                    it -> {
                        TopicEntry entry = image.topics().find(it.id());
                        return (entry != null && entry.hasRemoteRecords())
                                || WritePath.of(it) != WritePath.MEMBERS;
                    });
        }
        if (!JournalGroup.present(image).isEmpty()) {
            addGap(
                    gaps,
                    "the recent records that only journal groups have",
                    it -> WritePath.of(it) == WritePath.JOURNAL);
        }
        String damage = cluster.replicator().damage();
        if (damage != null) {
            gaps.add("the damaged records of " + damage);
        }
        return gaps;
    }

    private void addGap(List<String> gaps, String records, Predicate<BrokerTopic> affected) {
        List<String> names =
                node.topics().all().stream()
                        .filter(affected)
                        .map(
                                it ->
                                        it.tenant().equals(TenantId.DEFAULT)
                                                ? it.name()
                                                : it.tenant().name() + "/" + it.name())
                        .sorted()
                        .toList();
        int named = Math.min(names.size(), MAX_NAMED_TOPICS);
        if (named > 0) {
            gaps.add(
                    records
                            + ": "
                            + String.join(", ", names.subList(0, named))
                            + (names.size() > named
                                    ? " and " + (names.size() - named) + " more"
                                    : ""));
        }
    }

    private MetadataImage image() {
        return node.core().environment().metadata().image();
    }

    @Override
    public void close() {
        refreshing.close();
        lock.lock();
        try {
            closed = true;
        } finally {
            lock.unlock();
        }
    }
}
