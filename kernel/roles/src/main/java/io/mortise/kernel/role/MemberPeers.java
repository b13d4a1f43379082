// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.role;

import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.ClusterStatus;
import io.mortise.kernel.cluster.MemberStorage;
import io.mortise.kernel.cluster.member.PeerStatus;
import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.node.ClusterPeers;
import io.mortise.kernel.partition.move.MoveProgress;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Broker.Node;
import io.mortise.spi.broker.Broker.ReplicaSet;
import io.mortise.spi.broker.MetadataQuorum;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Answers the broker's questions about the other nodes from a member's view of its cluster. */
record MemberPeers(ClusterNode cluster) implements ClusterPeers {
    @Override
    public List<Node> otherNodes() {
        return cluster.inventories().otherNodes();
    }

    @Override
    public List<Node> brokerNodes() {
        return cluster.brokers().serving();
    }

    @Override
    public List<Broker.Member> otherMembers() {
        return cluster.status().members().stream()
                .filter(it -> it.id() != cluster.nodeId())
                .map(it -> new Broker.Member(it.id(), it.reachable(), it.resources()))
                .toList();
    }

    @Override
    public ReplicaSet replicas() {
        return cluster.replicas();
    }

    @Override
    public MetadataQuorum quorum() {
        ClusterStatus now = cluster.status();
        return new MetadataQuorum(
                now.active(),
                now.term(),
                now.members().stream()
                        .map(
                                it ->
                                        new MetadataQuorum.Voter(
                                                it.id(),
                                                it.commitIndex() < 0 ? -1 : it.commitIndex() + 1))
                        .toList());
    }

    @Override
    public @Nullable String absence(String feature) {
        return cluster.inventories().absence(feature);
    }

    @Override
    public void requireFeature(String feature, String use) {
        cluster.inventories().requireFeature(feature, use);
    }

    @Override
    public List<String> engineUsers(String engine) {
        return new MemberStorage(cluster).users(engine);
    }

    @Override
    public Map<Integer, MoveProgress> moveProgress(Topic topic, String engine) {
        return new MemberStorage(cluster).progress(topic, engine);
    }

    @Override
    public Map<Integer, Long> remoteEpochs() {
        return cluster.inventories().remoteEpochs();
    }

    @Override
    public boolean isStoreClaimedByPeer() {
        return cluster.peers().stream()
                .map(PeerStatus::report)
                .anyMatch(it -> it != null && it.inventory().remoteClaimed());
    }

    /**
     * A majority includes a node that agreed to the last import. A promoted standby imports too.
     */
    @Override
    public boolean sharesUsersFile(UsersFile file) {
        List<String> others =
                cluster.peersAndStandbys().stream()
                        .filter(PeerStatus::reachable)
                        .map(PeerStatus::report)
                        .filter(Objects::nonNull)
                        .map(it -> it.inventory().users())
                        .toList();
        return cluster.peers().stream().filter(it -> it.currentReport() != null).count()
                        >= cluster.size() / 2
                && others.stream().allMatch(file.digest()::equals);
    }
}
