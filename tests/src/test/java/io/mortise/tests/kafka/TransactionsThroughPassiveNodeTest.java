// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.kafka;

import io.mortise.tests.cluster.PassiveEntry;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs {@link TransactionsTest} with Kafka clients that reach only a passive node of a cluster. */
@ExtendWith(PassiveEntry.class)
@Tag("deep")
class TransactionsThroughPassiveNodeTest extends TransactionsTest {}
