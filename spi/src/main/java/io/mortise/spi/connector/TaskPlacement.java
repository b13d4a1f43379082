// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.connector;

/**
 * Where a connector's tasks can run in a cluster that has nodes with the role {@code connectors}.
 *
 * @since 1.1
 */
public enum TaskPlacement {
    /** On the active node, because they use its files or ports. */
    ACTIVE_NODE,

    /** Together on any one node, so they may share objects. */
    ONE_NODE,

    /** Each on any node. For a source, this means {@link #ONE_NODE}. */
    ANY_NODES
}
