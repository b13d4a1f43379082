// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.node.NodeService;
import io.mortise.kernel.plugin.PluginKind;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Limits the time for which a stopping active member serves no client and has not handed its
 * leadership over. The close actions of the node call these methods in their order. Thread-safe.
 */
final class PlannedStop {
    private static final Logger LOG = LoggerFactory.getLogger(PlannedStop.class);
    private static final long DRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The limit for the protocols' stop, and again for closing the sessions and queues. */
    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeCore node;
    private final ClusterNode cluster;
    private final Runnable resign;

    /** True once the node resigns or leaves its group. Changed under this object's lock. */
    private volatile boolean leaving;

    /**
     * Creates the limits of one opening.
     *
     * @param resign gives the leadership up as after a failure
     */
    PlannedStop(NodeCore node, ClusterNode cluster, Runnable resign) {
        this.node = node;
        this.cluster = cluster;
        this.resign = resign;
    }

    /** Stops the connectors, which may wait for other systems, while clients are still served. */
    void stopConnectors() {
        if (!leaving) {
            node.services().all().forEach(NodeService::stopping);
            node.plugins().stopKinds(Set.of(PluginKind.CONNECTOR));
        }
    }

    /** Disconnects all clients, and starts the time in which the node must leave its group. */
    void stopServing(Set<PluginKind> kinds) throws InterruptedException {
        if (leaving) {
            node.plugins().stopKinds(kinds); // No handover waits for this.
            return;
        }
        Set<String> late = node.plugins().stopConcurrently(kinds, DRAIN_NANOS, STEP_NANOS);
        if (!late.isEmpty()) {
            LOG.warn(
                    "The handover does not wait for the plugins {}, which are still stopping",
                    late);
            node.listeners().disconnectAll();
        }
        node.environment().scheduler().schedule(this::resignIfLate, STEP_NANOS);
    }

    private synchronized void resignIfLate() {
        if (!leaving) {
            leaving = true;
            LOG.warn(
                    "Node {} hands over before its stop has finished. As after a crash, clients may"
                            + " receive messages again that they have just acknowledged",
                    cluster.nodeId());
            cluster.replicator().failed("its stop takes too long");
            resign.run();
        }
    }

    /** Called before the node resigns or leaves its group. Waits for a resignation in progress. */
    synchronized void leaving() {
        leaving = true;
    }
}
