// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Replicates the metadata and all partitions through one group log: proposing, applying,
 * checkpoints and copies. It receives its clock, scheduler, files and threads, so the simulator can
 * run it. The design is described in docs/internals/cluster.md.
 *
 * <p>Imports {@code cluster.group}, {@code directory}, {@code metadata}, {@code partition}, {@code
 * partition.core}, {@code partition.lifecycle}, {@code record}, {@code runtime}.
 *
 * <ul>
 *   <li>Every replica applies the same prefix of each leader's entries.
 *   <li>A checkpoint covers only records that the local engines have forced.
 *   <li>A log is never continued across records that its source has removed.
 * </ul>
 */
@NullMarked
package io.mortise.kernel.cluster.replication;

import org.jspecify.annotations.NullMarked;
