// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The peer link, which carries all traffic between nodes except Raft's, and the key that secures
 * both. The wire format is described in docs/internals/cluster-formats.md.
 *
 * <p>A node with a key exchanges frames only with nodes that hold the same key. The size of frames,
 * the number of connections and the time that a connection may be silent are limited ({@code
 * PeerLinkTest}).
 *
 * <p>Imports {@code listener}, {@code metadata}, {@code runtime}.
 */
@NullMarked
package io.mortise.kernel.cluster.peer;

import org.jspecify.annotations.NullMarked;
