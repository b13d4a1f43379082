// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.mqtt;

import io.mortise.tests.cluster.PassiveEntry;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs {@link TopicRewritingTest} with MQTT clients that reach only a broker node. */
@ExtendWith(PassiveEntry.OfBrokerNode.class)
@Tag("deep")
class TopicRewritingThroughBrokerNodeTest extends TopicRewritingTest {}
