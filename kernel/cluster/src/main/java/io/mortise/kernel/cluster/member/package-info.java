// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The members of a cluster: the identity of this node's data directory, the founding of the
 * cluster, and the status of the other nodes. The files are described in
 * docs/internals/cluster-formats.md.
 *
 * <p>An identity is durable before another node learns it, the founders never change, and an empty
 * directory never votes under a member's id ({@code PeerIdentityTest}).
 *
 * <p>Imports {@code cluster.group}, {@code cluster.peer}, {@code config}, {@code directory} and
 * {@code metadata}.
 */
@NullMarked
package io.mortise.kernel.cluster.member;

import org.jspecify.annotations.NullMarked;
