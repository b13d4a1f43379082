// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.testing.protocol.Check;
import io.mortise.testing.protocol.Deployment;
import io.mortise.tests.cluster.BrokerNodeKit;
import io.mortise.tests.cluster.PassiveEntry;

import org.junit.jupiter.api.extension.ExtendWith;

import java.util.Map;

/** Runs the protocol kit through a broker node. */
@ExtendWith(PassiveEntry.OfBrokerNode.class)
class KafkaKitThroughBrokerNodeTest extends KafkaKitTest {
    @Override
    protected Deployment start(EmbeddedBroker.Builder builder) throws Exception {
        return BrokerNodeKit.start(builder);
    }

    @Override
    protected Map<Check, String> unsupported() {
        return BrokerNodeKit.UNSUPPORTED;
    }

    /**
     * The node's cache of batches and the Raft logs fill this heap up to their own limits, so only
     * direct memory is measured.
     */
    @Override
    protected long liveHeapBytes() {
        return 0;
    }
}
