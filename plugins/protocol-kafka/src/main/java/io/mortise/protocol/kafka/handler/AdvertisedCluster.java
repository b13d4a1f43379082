// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Partition;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The cluster as one client sees it. A client of a member finds everything on the active node. A
 * client of a broker node sees only broker nodes, over which the partitions and groups are spread;
 * any of them serves them all.
 *
 * @param nodes one node for each address
 */
record AdvertisedCluster(
        Broker broker, Broker.Node controller, List<Broker.Node> nodes, boolean spread) {
    /** A partition's leader and replicas. */
    record Assignment(int leader, List<Integer> replicas, List<Integer> inSync) {}

    static AdvertisedCluster of(KafkaConnection connection, Broker broker) {
        Broker.Endpoint reached = connection.connection().relayEndpoint();
        if (reached == null || connection.connection().forwardedPrincipal() == null) {
            return new AdvertisedCluster(
                    broker, broker.self(), Brokers.distinct(connection, broker), false);
        }
        Set<Broker.Endpoint> taken = new HashSet<>();
        List<Broker.Node> nodes =
                broker.brokerNodes().stream()
                        .filter(
                                node ->
                                        node.endpoints().stream()
                                                .anyMatch(
                                                        it ->
                                                                it.listener()
                                                                                .equals(
                                                                                        reached
                                                                                                .listener())
                                                                        && taken.add(it)))
                        .toList();
        if (nodes.isEmpty()) { // The client's node is starting or stopping.
            nodes =
                    List.of(
                            new Broker.Node(
                                    connection.connection().relayNodeId(), List.of(reached)));
        }
        return new AdvertisedCluster(broker, nodes.getFirst(), nodes, true);
    }

    /**
     * Omits unreachable members, as Kafka does: a share consumer keeps a leader for as long as it
     * is listed. A majority is always listed, so that a client knows a node of each later one.
     */
    List<Broker.Node> liveNodes() {
        List<Broker.Member> others = spread ? List.of() : broker.otherMembers();
        List<Integer> down =
                others.stream().filter(it -> !it.reachable()).map(Broker.Member::id).toList();
        return 2 * down.size() > others.size()
                ? nodes
                : nodes.stream().filter(it -> !down.contains(it.id())).toList();
    }

    Assignment assignment(Partition partition) {
        Broker.ReplicaSet stored = broker.replicas();
        if (!spread) {
            return new Assignment(controller.id(), stored.all(), stored.inSync());
        }
        List<Integer> replicas =
                ranked(31 * partition.topic().name().hashCode() + partition.index())
                        .limit(stored.all().size())
                        .map(Broker.Node::id)
                        .toList();
        return new Assignment(replicas.getFirst(), replicas, replicas);
    }

    Broker.Node coordinator(String key) {
        return spread ? ranked(key.hashCode()).findFirst().orElseThrow() : controller;
    }

    /** Rendezvous hashing, so that a node which joins or leaves moves only its own keys. */
    private Stream<Broker.Node> ranked(int key) {
        return nodes.stream()
                .sorted(Comparator.comparingLong(it -> mix((long) it.id() << Integer.SIZE ^ key)));
    }

    /** The finalizer of SplitMix64. */
    private static long mix(long value) {
        long mixed = (value ^ value >>> 30) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
        return mixed ^ mixed >>> 31;
    }
}
