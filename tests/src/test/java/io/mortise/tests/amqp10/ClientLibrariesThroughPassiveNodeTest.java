// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import io.mortise.tests.cluster.PassiveEntry;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs {@link ClientLibrariesTest} with clients that reach only a passive node of a cluster. */
@ExtendWith(PassiveEntry.class)
@Tag("system")
class ClientLibrariesThroughPassiveNodeTest extends ClientLibrariesTest {}
