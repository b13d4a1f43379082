// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import io.mortise.kernel.config.MetadataConfig.Peer;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;

/**
 * The section {@code cluster} of mortise.yaml.
 *
 * @param peers the nodes that found the cluster or through which this one finds it, and this one,
 *     sorted by id. A peer's port carries Raft traffic, and the peer link uses the next one. An
 *     IPv6 address has no brackets.
 * @param key the path of the key file, absolute or relative to the configuration directory; null if
 *     the nodes communicate without TLS, which is allowed only on loopback
 * @param electionTimeoutMillis the minimum election timeout; the maximum is twice as long
 * @param maxRaftLogBytes the size up to which the Raft log keeps entries for a node that lacks them
 * @param copyBytesPerSecond the rate at which this node copies logs from another one
 * @param brokerTimeoutSeconds the silence after which a broker node loses its lease
 * @param brokerNode true if this node has only the role {@code broker}. {@code peers} are then the
 *     members of {@code cluster.meta}
 * @param connectors {@link ConnectorsRole#NONE} unless this is a broker node with that role
 * @param journal null unless this node has only the role {@code journal}. {@code peers} are then
 *     the nodes of its group
 * @param standby true if this node has the role {@code standby}
 */
public record ClusterConfig(
        List<Peer> peers,
        @Nullable String key,
        int electionTimeoutMillis,
        long maxRaftLogBytes,
        long copyBytesPerSecond,
        int brokerTimeoutSeconds,
        boolean brokerNode,
        ConnectorsRole connectors,
        @Nullable Journal journal,
        boolean standby) {
    public static final int MAX_MEMBERS = 7;
    public static final int MAX_STANDBYS = 2;

    /** The number of a journal node's group, and the members of the cluster that it serves. */
    public record Journal(int group, List<Peer> meta) {
        public Journal {
            meta = List.copyOf(meta);
        }
    }

    static final int BROKER_TIMEOUT_SECONDS = 10;

    public ClusterConfig {
        peers = peers.stream().sorted(Comparator.comparingInt(Peer::id)).toList();
    }

    /** Creates the configuration of a member with the default lease of broker nodes. */
    public ClusterConfig(
            List<Peer> peers,
            @Nullable String key,
            int electionTimeoutMillis,
            long maxRaftLogBytes,
            long copyBytesPerSecond) {
        this(
                peers,
                key,
                electionTimeoutMillis,
                maxRaftLogBytes,
                copyBytesPerSecond,
                BROKER_TIMEOUT_SECONDS,
                false,
                ConnectorsRole.NONE,
                null,
                false);
    }

    /** Returns the configuration of a broker node. */
    public static ClusterConfig ofBrokerNode(
            List<Peer> members, @Nullable String key, ConnectorsRole connectors) {
        return new ClusterConfig(members, key, 0, 0, 0, 0, true, connectors, null, false);
    }

    /** Formats an address as {@code host:port}, with an IPv6 address in brackets. */
    public static String address(String host, int port) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /** Formats a peer as it is written in {@code cluster.peers}. */
    public static String format(Peer peer) {
        return peer.id() + "@" + address(peer.host(), peer.port());
    }
}
