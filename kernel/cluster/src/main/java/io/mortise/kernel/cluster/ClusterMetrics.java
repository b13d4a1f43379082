// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.cluster.ClusterStatus.NodeStatus;
import io.mortise.kernel.cluster.replication.Replicator;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The metrics of the replication, as one node sees it. One thread at a time updates them. */
final class ClusterMetrics {
    private static final List<String> ROLES =
            List.of("opening", "copying", "passive", "active", StandbyStatus.ROLE);

    private final Metrics.Counter elections;
    private final Metrics metrics;
    private final Map<Integer, Registration> lags = new HashMap<>();
    private final Map<Integer, Registration> standbys = new HashMap<>();
    private volatile ClusterStatus status;
    private long countedTerm;

    /** Registers the metrics, which remain until {@code metrics} is closed. */
    ClusterMetrics(Metrics metrics, int nodeId, Replicator replicator, ClusterStatus initial) {

        this.status = initial;
        this.metrics = metrics;
        this.elections =
                metrics.counter(
                        "mortise_cluster_elections_total",
                        "Terms with an active node that this node has seen");
        for (String role : ROLES) {
            metrics.gauge(
                    "mortise_cluster_role",
                    "1 for this node's role in the cluster, otherwise 0",
                    () -> status.roleOf(nodeId).equals(role) ? 1 : 0,
                    "role",
                    role);
        }

        metrics.gauge("mortise_cluster_term", "The current Raft term", () -> status.term());
        metrics.gauge(
                "mortise_cluster_tolerated_failures",
                "Nodes in sync beyond a majority",
                () -> status.toleratedFailures());
        metrics.gauge(
                "mortise_cluster_feature_level",
                "The level whose formats the nodes write",
                () -> status.featureLevel());
        metrics.gauge(
                "mortise_cluster_raft_log_bytes",
                "Size of this node's Raft log",
                () -> replicator.localStatus().bytes());
        replicator.onCommit(
                metrics.timer(
                                "mortise_cluster_commit_seconds",
                                "Time from the proposal of an entry until the active node has"
                                        + " applied it")
                        ::record);
    }

    void update(ClusterStatus now) {
        status = now;
        follow(lags, now.members().stream().map(NodeStatus::id).toList(), this::registerLag);
        follow(
                standbys,
                now.standbys().stream().map(StandbyStatus::id).toList(),
                this::registerStandby);
        if (now.active() >= 0 && now.term() > countedTerm) {
            countedTerm = now.term();
            elections.add(1);
        }
    }

    private static void follow(
            Map<Integer, Registration> registered,
            List<Integer> ids,
            Function<Integer, Registration> register) {
        for (int id : List.copyOf(registered.keySet())) {
            if (!ids.contains(id)) {
                requireNonNull(registered.remove(id)).close();
            }
        }
        ids.forEach(it -> registered.computeIfAbsent(it, register));
    }

    private Registration registerStandby(int id) {
        Registration lag =
                metrics.gauge(
                        "mortise_cluster_standby_lag_seconds",
                        "Age of the time before which a standby has all that was acknowledged",
                        () -> standby(id).map(StandbyStatus::lagSeconds).orElse(Double.NaN),
                        "node",
                        Integer.toString(id));
        Registration promotable =
                metrics.gauge(
                        "mortise_cluster_standby_promotable",
                        "1 if a standby could be promoted now, otherwise 0",
                        () ->
                                standby(id)
                                        .map(StandbyStatus::promotable)
                                        .map(it -> it ? 1.0 : 0.0)
                                        .orElse(Double.NaN),
                        "node",
                        Integer.toString(id));
        return () -> {
            lag.close();
            promotable.close();
        };
    }

    private Optional<StandbyStatus> standby(int id) {
        return Optional.ofNullable(status.standby(id));
    }

    private Registration registerLag(int id) {
        return metrics.gauge(
                "mortise_cluster_lag_entries",
                "Entries that the active node has committed and a node has not",
                () -> lag(status, id),
                "node",
                Integer.toString(id));
    }

    private static Stream<NodeStatus> member(ClusterStatus status, int id) {
        return status.members().stream().filter(it -> it.id() == id);
    }

    private static double lag(ClusterStatus status, int id) {
        return Math.max(0, commitIndex(status, status.active()) - commitIndex(status, id));
    }

    /** Returns a node's commit index, or NaN if it is unknown. */
    private static double commitIndex(ClusterStatus status, int id) {
        return member(status, id)
                .mapToDouble(NodeStatus::commitIndex)
                .filter(it -> it >= 0)
                .findFirst()
                .orElse(Double.NaN);
    }
}
