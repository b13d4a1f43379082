// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.node;

import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.stream.NodeStream;

import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * An optional part of the kernel, which {@link java.util.ServiceLoader} creates anew for each
 * opening of a node. It gets the calls that apply to the node's role, and registers its close
 * actions in {@link NodeCore#closings}. A file {@code openapi.yaml} in its package describes its
 * routes.
 */
public interface NodeService {
    /** Returns the position among the services. Lower ones start earlier and close later. */
    int order();

    /** Returns the kinds of plugins that only this service can run. */
    default Set<PluginKind> pluginKinds() {
        return Set.of();
    }

    /** Returns the kinds of the alarms that this service adds to {@link NodeCore#alarms}. */
    default List<AlarmKind> alarmKinds() {
        return List.of();
    }

    /**
     * Adds the service's {@linkplain AdminRouter#nodeRoute node routes}. Called in every role, and
     * again with a new router when a member is elected.
     */
    default void addNodeRoutes(NodeCore node, AdminRouter router) throws IOException {}

    /** Called on a single node or a member before any log is opened. */
    default void open(NodeCore node, LogHost logs) throws IOException, InterruptedException {}

    /** Called when a single node or an elected member is about to start its serving plugins. */
    default void activate(ActiveNode node) throws IOException {}

    /** Called when those plugins have started or failed. */
    default void started(ActiveNode node) {}

    /** Called on an active member before its connector plugins are stopped. */
    default void stopping() {}

    /**
     * Called on the active node for each stream of a broker node, on the event loop of that stream.
     *
     * @param flush sends the current metadata and offsets
     */
    default void serve(int nodeId, NodeStream stream, Runnable flush) {}

    /** Called on a broker node before it connects. */
    default void openBrokerNode(BrokerNode node) {}

    /** Called on a broker node for each of its streams, on their event loop. */
    default void connected(NodeStream stream) {}
}
