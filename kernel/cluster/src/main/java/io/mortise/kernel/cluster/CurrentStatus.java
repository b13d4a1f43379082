// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.ClusterStatus.NodeStatus;
import io.mortise.kernel.cluster.group.GroupStatus;
import io.mortise.kernel.cluster.member.KnownMembers;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.cluster.replication.Replicator;
import io.mortise.spi.admin.Administration.Alarm;
import io.mortise.spi.broker.Broker.ReplicaSet;
import io.mortise.spi.plugin.Metrics;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Publishes this node's latest view of the cluster as a status, metrics, alarms and log messages.
 * One thread updates it; the queries are thread-safe.
 */
final class CurrentStatus {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);

    private final int nodeId;
    private final KnownMembers known;
    private final Replicator replicator;
    private final ClusterView view;
    private final StandbyView standbyView = new StandbyView();
    private final ClusterMetrics metrics;

    private volatile ClusterStatus status;
    private volatile ReplicaSet replicas;
    private volatile List<Alarm> alarms = List.of();

    CurrentStatus(int nodeId, KnownMembers known, Replicator replicator, Metrics meters) {
        this.nodeId = nodeId;
        this.known = known;
        this.replicator = replicator;
        this.view = new ClusterView(() -> known.roster().members(), nodeId);
        this.status =
                new ClusterStatus(
                        -1,
                        0,
                        0,
                        -1,
                        replicator.metadata().featureLevel().number(),
                        0,
                        List.of(),
                        List.of(),
                        List.of("this node is opening its logs"));
        this.replicas =
                new ReplicaSet(
                        known.roster().members().stream().map(Member::nodeId).toList(),
                        List.of(nodeId));
        this.metrics = new ClusterMetrics(meters, nodeId, replicator, status);
    }

    ClusterStatus status() {
        return status;
    }

    ReplicaSet replicas() {
        return replicas;
    }

    List<Alarm> alarms() {
        return alarms;
    }

    /**
     * Derives the status from the nodes' reports, and returns it.
     *
     * @param others the other members and the standbys
     * @param obstacle what keeps this node from getting in sync, or null
     */
    ClusterStatus update(
            GroupStatus group,
            PeerStatus own,
            List<PeerStatus> others,
            @Nullable String obstacle,
            long nanoTime) {
        view.warnUntilInSync(obstacle);
        ClusterStatus before = status;
        ClusterStatus ofMembers =
                view.update(
                        group,
                        replicator.checkpointIndex(),
                        replicator.metadata().featureLevel().number(),
                        Objects.requireNonNull(own.report()),
                        others,
                        nanoTime);
        ClusterStatus now =
                standbyView.addTo(ofMembers, known.roster(), replicator.status(), own, others);
        status = now;
        metrics.update(now);
        alarms = Stream.concat(view.alarms().stream(), standbyView.alarms().stream()).toList();
        replicas =
                new ReplicaSet(
                        now.members().stream().map(NodeStatus::id).toList(),
                        now.members().stream()
                                .filter(it -> it.inSync() || it.id() == nodeId)
                                .map(NodeStatus::id)
                                .toList());
        logChanges(before, now);
        return now;
    }

    private void logChanges(ClusterStatus before, ClusterStatus now) {
        if (now.active() != before.active() && now.active() >= 0 && now.active() != nodeId) {
            LOG.info(
                    "Node {} is {}; node {} is active in term {}",
                    nodeId,
                    known.isStandby() ? "a standby" : "passive",
                    now.active(),
                    now.term());
        }
        view.differences().stream()
                .filter(it -> !before.warnings().contains(it))
                .forEach(it -> LOG.warn("The configuration of {}", it));
    }
}
