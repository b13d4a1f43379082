// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.role;

import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.Refusal;

import java.util.function.Consumer;

/** The service that a journal node runs in place of those that serve clients. */
public interface JournalRole extends ClusterService {
    /**
     * Starts to serve reads, once the node's peer link is open.
     *
     * @param exit stops the node for good
     */
    void connect(
            NodeCore node,
            ClusterNode cluster,
            LogHost logs,
            BrokerTopics topics,
            Consumer<Refusal> exit);

    /** Starts to take packs, after the node has been elected and its logs are promoted. Blocks. */
    void lead();
}
