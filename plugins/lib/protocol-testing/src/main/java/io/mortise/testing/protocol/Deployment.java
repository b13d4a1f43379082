// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.testing.protocol;

import io.mortise.kernel.broker.EmbeddedBroker;

/**
 * The running nodes that the kit uses. Both are the same broker unless the test runs a cluster.
 *
 * @param active the node that the kit administers, and closes at the end
 * @param serving the node on which the plugin serves the kit's clients
 */
public record Deployment(EmbeddedBroker active, EmbeddedBroker serving) {}
