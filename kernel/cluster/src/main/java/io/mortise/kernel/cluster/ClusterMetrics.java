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
import java.util.stream.Stream;

/** The metrics of the replication, as one node sees it. One thread at a time updates them. */
final class ClusterMetrics {
    private static final List<String> ROLES = List.of("opening", "copying", "passive", "active");

    private final Metrics.Counter elections;
    private final Metrics metrics;
    private final Map<Integer, Registration> lags = new HashMap<>();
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
                    () -> member(status, nodeId).filter(it -> it.role().equals(role)).count(),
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
        for (int id : List.copyOf(lags.keySet())) {
            if (member(now, id).findAny().isEmpty()) {
                requireNonNull(lags.remove(id)).close();
            }
        }
        now.members().forEach(it -> lags.computeIfAbsent(it.id(), this::registerLag));
        if (now.active() >= 0 && now.term() > countedTerm) {
            countedTerm = now.term();
            elections.add(1);
        }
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
