// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.member;

import io.mortise.spi.broker.Broker.Endpoint;
import io.mortise.spi.broker.NodeResources;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The state that a node reports to its peers.
 *
 * @param version the node's release
 * @param role the node's role in the cluster
 * @param term the node's current Raft term, or 0 until a leader has reached it
 * @param appliedIndex the index of the last Raft entry that the node has applied
 * @param resources the node's process and disks, or null if it has not measured them
 * @param fullDisk a description of the node's full disk, or null if no disk is full
 * @param damage a description of damaged records on the node, or null if none are known
 * @param copy the progress of the node's copy from another one, or null if it does not copy
 * @param lastFailure why the node last left its cluster, or null if it has not
 * @param engines the names of the storage engines that the node runs
 * @param endpoints the addresses at which clients reach the node
 * @param settings the settings that other nodes compare with their own
 * @param ready true if the node is active and ready to serve clients
 * @param maxFeatureLevel the highest feature level that the node supports
 * @param plugins the ids of its plugins
 * @param confirmedIndex an entry at or after all that are acknowledged, or 0 unless the node is
 *     certain to be the leader
 * @param ofStandby null unless the node is a standby
 */
public record NodeReport(
        String version,
        NodeRole role,
        long term,
        long appliedIndex,
        @Nullable NodeResources resources,
        @Nullable String fullDisk,
        @Nullable String damage,
        @Nullable String copy,
        @Nullable String lastFailure,
        Set<String> engines,
        List<Endpoint> endpoints,
        Map<String, String> settings,
        boolean ready,
        int maxFeatureLevel,
        Set<String> plugins,
        ReplicaHealth health,
        NodeInventory inventory,
        Standby standby,
        long confirmedIndex,
        @Nullable StandbyReport ofStandby) {
    public NodeReport {
        engines = Set.copyOf(engines);
        endpoints = List.copyOf(endpoints);
        settings = Map.copyOf(settings);
        plugins = Set.copyOf(plugins);
    }
}
