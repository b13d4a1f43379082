// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.testing.protocol.Check;
import io.mortise.testing.protocol.Deployment;

import java.io.IOException;
import java.util.Map;

/**
 * Runs the protocol kit through a broker node, for a class with {@link PassiveEntry.OfBrokerNode}.
 */
public final class BrokerNodeKit {
    private static final String RAFT_LOG =
            "a cluster acknowledges from its Raft log, whose files the kit cannot hold or fail;"
                    + " ClusterFaultsTest covers them";

    public static final Map<Check, String> UNSUPPORTED =
            Map.of(Check.HELD_WRITE, RAFT_LOG, Check.FAILED_WRITE, RAFT_LOG);

    private BrokerNodeKit() {}

    /** Starts three members and a broker node. */
    public static Deployment start(EmbeddedBroker.Builder builder)
            throws IOException, InterruptedException {
        EmbeddedBroker active = PassiveEntry.startInCluster(builder);
        return new Deployment(active, PassiveEntry.brokerNodeOf(active));
    }
}
