// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.peer;

import io.netty.channel.Channel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The client connections that each other node relays to this one. A node that hangs closes none of
 * them, so their exclusive queues, unacknowledged messages and wills would wait for the clients'
 * own timeouts. Thread-safe.
 */
public final class RelayedConnections {
    private static final Logger LOG = LoggerFactory.getLogger(RelayedConnections.class);

    /** The time for which a node must be unreachable before its connections are closed. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(8);

    private final Map<Integer, Set<Channel>> byNode = new ConcurrentHashMap<>();
    private final Map<Integer, Long> unreachableNanos = new ConcurrentHashMap<>();

    RelayedConnections() {}

    void add(int nodeId, Channel channel) {
        Set<Channel> channels = byNode.computeIfAbsent(nodeId, _ -> ConcurrentHashMap.newKeySet());
        channels.add(channel);
        channel.closeFuture().addListener(_ -> channels.remove(channel));
    }

    /** Notes whether a node was reachable during an interval, and closes its connections if due. */
    public void observe(int nodeId, boolean reachable, long intervalNanos) {
        if (reachable) {
            unreachableNanos.remove(nodeId);
        } else if (unreachableNanos.merge(nodeId, intervalNanos, Long::sum) >= GRACE_NANOS) {
            close(nodeId);
        }
    }

    /** Closes the connections of a node that is gone. */
    public void close(int nodeId) {
        unreachableNanos.remove(nodeId);
        List<Channel> channels = List.copyOf(byNode.getOrDefault(nodeId, Set.of()));
        if (!channels.isEmpty()) {
            LOG.warn(
                    "Closing {} client connections, because node {} relays them and is"
                            + " unreachable",
                    channels.size(),
                    nodeId);
        }
        for (Channel channel : channels) {
            var _ = channel.close();
        }
    }
}
