// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.role;

import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.node.ActiveNode;
import io.mortise.kernel.node.BrokerNode;
import io.mortise.kernel.node.NodeService;

import java.io.IOException;

/**
 * An optional service that uses the classes of the cluster. It is registered under this interface,
 * so that a broker without the feature {@code cluster} does not load it.
 */
public interface ClusterService extends NodeService {
    /** Called on an elected member, in place of {@link #activate}. */
    void activateMember(ActiveNode node, ClusterNode cluster) throws IOException;

    /**
     * Called on a broker node before it connects, in place of {@link #openBrokerNode(BrokerNode)}.
     */
    void openBrokerNode(BrokerNode node, PeerLink peers);
}
