// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.rocketmq.grpc;

import io.mortise.tests.cluster.PassiveEntry;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs {@link SecurityTest} through a passive node of a cluster, which terminates the TLS. */
@ExtendWith(PassiveEntry.class)
@Tag("deep")
class SecurityThroughPassiveNodeTest extends SecurityTest {}
