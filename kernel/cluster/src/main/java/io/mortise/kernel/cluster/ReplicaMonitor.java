// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.member.KnownMembers;
import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.cluster.member.ReplicaHealth;
import io.mortise.kernel.cluster.replication.ReplicaFaults;
import io.mortise.kernel.cluster.replication.Replicator;
import io.mortise.kernel.cluster.replication.Replicator.Role;
import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.core.DiskGuard;
import io.mortise.kernel.partition.core.EngineWriter;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Reports the health of this node's replica, and acts on that of all replicas: it has appends
 * refused that a member could not store, gives up a leadership that another node would fill better,
 * and starts repairs. One thread at a time calls {@link #check}; the other methods are thread-safe.
 */
final class ReplicaMonitor {
    /** The interval at which {@link #check} must be called. */
    static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int CHECKS_PER_REPAIR_TURN = 8;

    /** The limit of the entries that are kept for a suspended log, each of which needs heap. */
    private static final long MAX_SUSPENDED_ENTRIES = 500_000;

    private final ClusterConfig config;
    private final KnownMembers known;
    private final Replicator replicator;
    private final ReplicaFaults faults;
    private final DiskWatch disks = new DiskWatch(CHECK_NANOS);

    /** The number of consecutive checks at which the cluster could have spared this node. */
    private int spareChecks;

    ReplicaMonitor(
            ClusterConfig config, KnownMembers known, Replicator replicator, ReplicaFaults faults) {
        this.config = config;
        this.replicator = replicator;
        this.faults = faults;
        this.known = known;
    }

    ReplicaHealth health(LogHost logs) {
        Map<String, String> fullEngines = new HashMap<>();
        for (EngineWriter writer : logs.writers()) {
            String refusal = writer.fullEngine();
            if (refusal != null) {
                fullEngines.put(writer.engineName(), refusal);
            }
        }
        return new ReplicaHealth(
                replicator.localStatus().truncated(),
                fullEngines,
                faults.writes().names(),
                replicator.suspendedLog(),
                faults.divergence(),
                disks.problem());
    }

    /**
     * Acts on the current reports.
     *
     * @param peers the other voters
     * @param inSyncIds the nodes that are in sync
     */
    void check(LogHost logs, NodeReport own, List<PeerStatus> peers, List<Integer> inSyncIds) {
        disks.sample(replicator.localStatus().forcingNanos(), logs.writers());
        Map<Integer, NodeReport> inSync = new TreeMap<>();
        for (PeerStatus peer : peers) {
            NodeReport report = peer.report();
            if (report != null) {
                faults.writes().compareWith(report.health().failedLogs());
                if (inSyncIds.contains(peer.nodeId())) {
                    inSync.put(peer.nodeId(), report);
                }
            }
        }
        replicator.reportFullDisk(fullDisk(own, inSync));
        boolean needsRepair = own.damage() != null || own.health().suspendedLog() != null;
        spareChecks = needsRepair && isMajority(inSync.size()) ? spareChecks + 1 : 0;
        if (replicator.role() == Role.ACTIVE) {
            replicator.reportFullEngines(fullEngines(inSync));
            yieldToHealthierNodes(own.health(), inSync.values());
        }
        // The wait differs between the nodes, so that two do not leave for a repair at once.
        if (spareChecks
                > CHECKS_PER_REPAIR_TURN * (1 + known.roster().members().indexOf(known.self()))) {
            // An active node that has damage like all others yields once one of them is repaired.
            yieldIfDamaged(peers);
            replicator.repair();
        }
    }

    private boolean isMajority(long nodes) {
        return nodes
                > known.roster().members().stream()
                                .filter(it -> !it.membership().isJoining())
                                .count()
                        / 2;
    }

    /**
     * Returns the message for clients if a node has no room for their records, and null otherwise.
     * A follower cannot refuse a committed entry, so the leader refuses clients on its behalf.
     */
    private @Nullable String fullDisk(NodeReport own, Map<Integer, NodeReport> inSync) {
        if (own.fullDisk() != null) {
            return "the disk is full. " + DiskGuard.REMEDY;
        }
        if (own.health().suspendedLog() != null
                && (replicator.localStatus().bytes() > config.maxRaftLogBytes()
                        || replicator.appliedIndex() - replicator.checkpointIndex()
                                > MAX_SUSPENDED_ENTRIES)) {
            return "the Raft log is full, because a partition cannot be written. See 'mortise"
                    + " cluster status'";
        }
        return inSync.entrySet().stream()
                .filter(it -> it.getValue().fullDisk() != null)
                .map(it -> "the disk of node " + it.getKey() + " is full. " + DiskGuard.REMEDY)
                .findFirst()
                .orElse(null);
    }

    private static Map<String, String> fullEngines(Map<Integer, NodeReport> inSync) {
        Map<String, String> messages = new HashMap<>();
        for (Map.Entry<Integer, NodeReport> node : inSync.entrySet()) {
            node.getValue()
                    .health()
                    .fullEngines()
                    .forEach(
                            (engine, why) ->
                                    messages.put(engine, "on node " + node.getKey() + ", " + why));
        }
        return messages;
    }

    private void yieldToHealthierNodes(ReplicaHealth own, Collection<NodeReport> inSync) {
        long healthy =
                inSync.stream()
                        .map(NodeReport::health)
                        .filter(it -> it.failedLogs().isEmpty() && it.slowDisk() == null)
                        .count();
        if (own.suspendedLog() != null && healthy > 0) {
            replicator.failed("another node can write " + own.suspendedLog());
        } else if (disks.warrantsHandover() && isMajority(healthy)) {
            // Without such a majority, every commit would still wait for this disk.

            replicator.failed("its disk is slow or hangs: " + disks.problem());
        }
    }

    /**
     * Ends the leadership of a node with damaged records, unless every other node has some too. The
     * node remains a voter, because its Raft log is intact.
     */
    void yieldIfDamaged(List<PeerStatus> peers) {
        String own = replicator.role() == Role.ACTIVE ? replicator.damage() : null;
        if (own != null
                && peers.stream()
                        .map(PeerStatus::report)
                        .anyMatch(it -> it == null || it.damage() == null)) {
            replicator.failed("another node may have an intact copy of " + own);
        }
    }
}
