// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.role;

import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.node.NodeService;
import io.mortise.kernel.plugin.PluginKind;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Limits the time for which a stopping active member serves no client and has not handed its
 * leadership over. The close actions of the node call these methods in their order. Thread-safe.
 */
final class PlannedStop {
    private static final Logger LOG = LoggerFactory.getLogger(PlannedStop.class);
    private static final long DRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    // The limit for the protocols' stop, and again for closing the sessions and queues. It grows
    // with the connections, because each has positions to store and may have a will to publish.
    private static final long MIN_STEP_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long CONNECTION_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long MAX_STEP_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final NodeCore node;
    private final ClusterNode cluster;
    private final Runnable resign;

    /** True once the node resigns or leaves its group. Changed under this object's lock. */
    private volatile boolean leaving;

    private volatile @Nullable BrokerNodeService brokerNodes;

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

    /** Sets the service whose writes {@link #stopServing} drains. */
    void drains(BrokerNodeService service) {
        brokerNodes = service;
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
        long stepNanos =
                Math.min(
                        MIN_STEP_NANOS + CONNECTION_NANOS * node.listeners().connections(),
                        MAX_STEP_NANOS);
        BrokerNodeService service = brokerNodes;
        Future<?> drained =
                service == null ? CompletableFuture.completedFuture(null) : service.drain();
        Set<String> late = node.plugins().stopConcurrently(kinds, DRAIN_NANOS, stepNanos);
        awaitBrokerNodes(drained);
        node.environment().scheduler().schedule(this::resignIfLate, stepNanos);
        if (!late.isEmpty()) {
            LOG.warn(
                    "The handover does not wait for the plugins {}, which are still stopping. As"
                            + " after a crash, their clients may receive messages again, and have"
                            + " their wills published twice",
                    late);
            node.listeners().disconnectAll();
        }
    }

    private static void awaitBrokerNodes(Future<?> drained) throws InterruptedException {
        try {
            drained.get(MIN_STEP_NANOS, TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException _) {
            LOG.warn(
                    "The handover does not wait for the last publishes of a broker node. As after a"
                            + " crash, those of QoS 1 may be stored twice");
        }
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
