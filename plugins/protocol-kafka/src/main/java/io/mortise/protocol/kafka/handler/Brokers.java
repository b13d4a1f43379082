// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.spi.broker.Broker;

import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Selects the endpoint of a node to advertise to a client, on the listener through which the client
 * connected.
 */
final class Brokers {
    private Brokers() {}

    static Broker.Endpoint endpoint(KafkaConnection connection, Broker.Node node) {
        String listener = connection.connection().listener();
        Broker.Endpoint found = null;
        for (Broker.Endpoint endpoint : node.endpoints()) {
            if (endpoint.listener().equals(listener)
                    && (found == null
                            || endpoint.host().equals(local(connection).getHostString()))) {
                found = endpoint;
            }
        }
        return found == null ? reached(connection) : found;
    }

    /**
     * Returns the address that the client has used, which stands for a listener that has closed.
     * The channel of a relayed connection has the address of the peer link instead.
     */
    private static Broker.Endpoint reached(KafkaConnection connection) {
        Broker.Endpoint relay = connection.connection().relayEndpoint();
        InetSocketAddress local = local(connection);
        return relay != null
                ? relay
                : new Broker.Endpoint(
                        connection.connection().listener(), local.getHostString(), local.getPort());
    }

    /**
     * Returns the nodes that a client of this connection can use. Another node is omitted if it has
     * no listener of the connection's name.
     */
    static List<Broker.Node> advertised(KafkaConnection connection, Broker broker) {
        String listener = connection.connection().listener();
        int self = broker.self().id();
        return broker.nodes().stream()
                .filter(
                        node ->
                                node.id() == self
                                        || node.endpoints().stream()
                                                .anyMatch(it -> it.listener().equals(listener)))
                .toList();
    }

    /**
     * Returns one of the {@link #advertised} nodes for each address, and this node for its own.
     * Behind a load balancer all nodes have the same. librdkafka treats those as one broker with
     * the last id, and would never find the leader.
     */
    static List<Broker.Node> distinct(KafkaConnection connection, Broker broker) {
        Broker.Node self = broker.self();
        Set<Broker.Endpoint> taken = new HashSet<>(Set.of(endpoint(connection, self)));
        return advertised(connection, broker).stream()
                .filter(node -> node.id() == self.id() || taken.add(endpoint(connection, node)))
                .toList();
    }

    /**
     * Returns true if the client has addressed another broker, which relays the connection. An
     * address that this node advertises too, such as a load balancer's, stands for this node.
     */
    static boolean addressesAnotherBroker(KafkaConnection connection, Broker broker) {
        Broker.Endpoint reached = connection.connection().relayEndpoint();
        var cluster = AdvertisedCluster.of(connection, broker);
        return reached != null
                && !cluster.controller().endpoints().contains(reached)
                && (!cluster.spread()
                        || cluster.nodes().stream()
                                .anyMatch(it -> it.endpoints().contains(reached)));
    }

    /**
     * Returns true if a replica assignment names exactly the nodes that store every partition, or
     * only broker nodes.
     */
    static boolean isFullAssignment(Broker broker, List<Integer> assignment) {
        return assignment.stream().sorted().toList().equals(broker.replicas().all())
                || (!assignment.isEmpty()
                        && broker.brokerNodes().stream()
                                .map(Broker.Node::id)
                                .toList()
                                .containsAll(assignment));
    }

    private static InetSocketAddress local(KafkaConnection connection) {
        return connection.connection().channel().localAddress() instanceof InetSocketAddress address
                ? address
                : InetSocketAddress.createUnresolved("localhost", 0);
    }
}
