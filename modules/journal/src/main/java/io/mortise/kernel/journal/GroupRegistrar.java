// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.config.Features;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.node.RestoreMark;
import io.mortise.kernel.remote.PackEpochs;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collections;
import java.util.List;

/**
 * Answers the reports of journal groups on the active node, and registers new groups. Thread-safe.
 */
final class GroupRegistrar {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRegistrar.class);

    /** Each leader keeps one of the connections that the peer link accepts. */
    private static final int MAX_GROUPS = 24;

    private final NodeCore node;
    private final ClusterNode cluster;
    private final GroupMonitor monitor;
    private final SettledPacks settled;
    private final Metadata metadata;

    GroupRegistrar(NodeCore node, ClusterNode cluster, GroupMonitor monitor, SettledPacks settled) {
        this.cluster = cluster;
        this.settled = settled;
        this.node = node;
        this.monitor = monitor;
        this.metadata = node.environment().metadata();
    }

    /** Blocks while it stores a new or changed group, or its settled packs. */
    GroupOrders answer(GroupReport report) {
        int number = report.group().number();
        try {
            if (!changes(metadata.image(), report).isEmpty()
                    && !monitor.isDeposed(number, report.leader())) {
                Stages.join(metadata.change(image -> Metadata.Change.of(changes(image, report))));
                LOG.info("Journal group {} has registered its nodes", number);
            }
        } catch (RefusedException refused) {
            if (refused.refusal().reason() != Reason.INVALID_CONFIG) {
                throw refused;
            }
            monitor.refused(number, refused.refusal().message());
            return GroupOrders.of(GroupOrders.Outcome.REFUSED, refused.refusal().message());
        }
        MetadataImage image = metadata.image();
        JournalGroup group = JournalGroup.find(image, number);
        if (group != null && group.stage() == JournalGroup.Stage.REMOVED) {
            return GroupOrders.of(
                    GroupOrders.Outcome.REMOVED,
                    "journal group %d was removed from its cluster. Its nodes can return with empty data directories and another number"
                            .formatted(number));
        }
        if (group == null || report.leader() == null) {
            return GroupOrders.of(GroupOrders.Outcome.ACCEPTED, "");
        }
        settled.settle(number, report.leader());
        monitor.reported(number, report.leader());
        return new GroupOrders(
                GroupOrders.Outcome.ACCEPTED,
                "",
                new GroupRecord(number, image.clusterId(), RestoreMark.read(image)),
                PackEpochs.of(image).neededFrom(),
                PackEpochs.spared(image, node.environment().clock().wallMillis()),
                SettledPacks.released(image, number, report.leader()),
                cluster.members().roster().members().stream()
                        .map(it -> new JournalGroup.Node(it.nodeId(), it.host(), it.port()))
                        .toList());
    }

    /** Returns the records that a report calls for, or refuses it with {@code INVALID_CONFIG}. */
    private List<MetadataRecord> changes(MetadataImage image, GroupReport report) {
        int number = report.group().number();
        JournalGroup known = JournalGroup.find(image, number);
        requireOwn(image, known, report);
        GroupReport.Leader leader = report.leader();
        if (leader == null || (known != null && known.stage() == JournalGroup.Stage.REMOVED)) {
            return List.of();
        }
        if (leader.maxFeatureLevel() < FeatureLevel.MINIMUM.number()) {
            throw refusal(
                    number,
                    "has a node with a release before "
                            + FeatureLevel.MINIMUM_RELEASE
                            + ". Upgrade its nodes");
        }
        if (known == null) {
            requireRoom(image, number);
            cluster.inventories()
                    .requireFeature(Features.JOURNAL, "journal group " + number + " cannot join");
        } else if (Collections.disjoint(known.nodes(), leader.nodes())) {
            // A copy of the group's disks has its identity, and would assign the same tokens.
            throw refusal(
                    number,
                    "is registered at other addresses, so these nodes may be a copy. To move a"
                        + " group, keep one old address in cluster.peers until the group is ready");
        }
        var wanted =
                new JournalGroup(
                        number,
                        report.identity(),
                        known == null ? JournalGroup.Stage.ACTIVE : known.stage(),
                        known == null ? 0 : known.lastEpoch(),
                        leader.maxFeatureLevel(),
                        leader.nodes(),
                        known == null ? List.of() : known.spared());
        return wanted.equals(known) ? List.of() : List.of(wanted.toRecord(image));
    }

    /**
     * A group that has served another cluster, or a later state of this one, may have its only
     * copy.
     */
    private static void requireOwn(
            MetadataImage image, @Nullable JournalGroup known, GroupReport report) {
        GroupRecord group = report.group();
        if (group.clusterId() != null && !group.clusterId().equals(image.clusterId())) {
            throw refusal(group.number(), "belongs to another cluster. Correct its cluster.meta");
        }
        if (known != null && !known.identity().equals(report.identity())) {
            throw refusal(
                    group.number(),
                    known.stage() == JournalGroup.Stage.REMOVED
                            ? "has been removed, and its number is not used again. Choose another"
                                    + " cluster.group"
                            : "has other data than the nodes that report that number. Start those"
                                    + " with the group's disks, or empty and with another"
                                    + " cluster.group");
        }
        if (group.clusterId() != null
                && (known == null || RestoreMark.read(image) < group.restoreMark())) {
            throw refusal(
                    group.number(),
                    "has served another state of the members, as before a restore. It keeps its"
                            + " data; start a new group on empty disks");
        }
    }

    private void requireRoom(MetadataImage image, int number) {
        if (node.config().remoteStorage().store() == null) {
            throw refusal(
                    number,
                    "needs an object store. Add the section remoteStorage to the members and the"
                            + " broker nodes");
        }
        if (JournalGroup.present(image).size() >= MAX_GROUPS) {
            throw refusal(number, "would exceed the limit of " + MAX_GROUPS + " groups");
        }
    }

    private static RefusedException refusal(int number, String problem) {
        return new RefusedException(
                Reason.INVALID_CONFIG, "journal group " + number + " " + problem);
    }
}
