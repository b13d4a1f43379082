// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.amqp;

import io.mortise.tests.cluster.PassiveEntry;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs {@link MessagesTest} with AMQP clients that reach only a passive node of a cluster. */
@ExtendWith(PassiveEntry.class)
@Tag("deep")
class MessagesThroughPassiveNodeTest extends MessagesTest {}
