// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Assembles a cluster's member from its identity, its peer link, the replication and Ratis.
 *
 * <p>Imports {@code cluster.group}, {@code cluster.member}, {@code cluster.peer}, {@code
 * cluster.ratis}, {@code cluster.replication}, {@code config}, {@code stream}, {@code listener},
 * {@code metadata}, {@code partition}, {@code partition.core}, {@code partition.move}, {@code
 * plugin}, {@code runtime}, {@code topic}.
 */
@NullMarked
package io.mortise.kernel.cluster;

import org.jspecify.annotations.NullMarked;
