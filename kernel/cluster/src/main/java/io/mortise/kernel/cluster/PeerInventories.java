// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.NodeInventory;
import io.mortise.kernel.cluster.member.NodeReport;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.spi.Durability;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Broker.Node;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The addresses, features and engines that the other nodes have reported. Thread-safe. */
public final class PeerInventories {
    private final ClusterNode node;
    private final NodeRegistry registry;

    PeerInventories(ClusterNode node, NodeRegistry registry) {
        this.node = node;
        this.registry = registry;
    }

    /** Returns the other nodes whose client addresses are known, whether or not they run. */
    public List<Node> otherNodes() {
        List<Node> nodes = new ArrayList<>();
        for (Member peer : node.members().roster().members()) {
            NodeRegistry.Entry entry = registry.find(peer.nodeId());
            if (peer.nodeId() != node.nodeId() && entry != null) {
                nodes.add(new Node(peer.nodeId(), entry.endpoints()));
            }
        }
        return nodes;
    }

    /** Returns each other voter's {@link NodeInventory#remoteEpoch}, by node id. */
    public Map<Integer, Long> remoteEpochs() {
        Map<Integer, Long> epochs = new TreeMap<>();
        for (PeerStatus peer : node.otherVoters()) {
            NodeReport report = peer.report();
            epochs.put(peer.nodeId(), report == null ? 0 : report.inventory().remoteEpoch());
        }
        return epochs;
    }

    /**
     * Refuses to create data that another member could not serve.
     *
     * @param use the refused request, such as "a connector cannot be created"
     */
    public void requireFeature(String feature, String use) {
        String absence = absence(feature);
        if (absence != null) {
            throw new RefusedException(Reason.INVALID_CONFIG, use + ", because " + absence);
        }
    }

    /** Names another node that lacked a feature when it last ran, or returns null. */
    public @Nullable String absence(String feature) {
        for (PeerStatus peer : node.peersAndStandbys()) {
            NodeReport report = peer.report();
            if (report != null
                    ? report.inventory().lacks(feature)
                    : registry.lacks(peer.nodeId(), feature)) {
                return "node %d lacks the feature '%s'. Assemble that node with it (mortise assemble NEW --like OLD --with %2$s)"
                        .formatted(peer.nodeId(), feature);
            }
        }
        return null;
    }

    /**
     * Returns those of this node's engines that a topic may use. Every voter must run them or be
     * going to fetch them, and they must either force their data or store none.
     */
    public Map<String, Set<Durability>> sharedEngines(Map<String, Set<Durability>> local) {
        Map<String, Set<Durability>> shared = new TreeMap<>(local);
        shared.values().removeIf(it -> it.contains(Durability.OS) && !it.contains(Durability.DISK));
        List<String> installed =
                node.replicator().metadata().image().plugins().values().stream()
                        .filter(
                                it ->
                                        it.kind().equals(PluginKind.STORAGE.text())
                                                && !it.hash().isEmpty())
                        .map(PluginEntry::id)
                        .toList();
        for (PeerStatus peer : node.otherVoters()) {
            NodeReport report = peer.report();
            if (report != null && (peer.reachable() || report.plugins().containsAll(installed))) {
                shared.keySet().retainAll(report.engines());
            }
        }
        return shared;
    }
}
