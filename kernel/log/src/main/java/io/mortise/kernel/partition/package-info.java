// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Implements the log of a partition: sequencing into a ring in memory, a writer for each storage
 * engine, producer state, leader epochs, reads, retention, compaction, and the host that opens and
 * closes logs. The design is described in docs/internals/log.md.
 *
 * <p>Imports {@code compaction}, {@code directory}, {@code partition.callback}, {@code
 * partition.compaction}, {@code partition.core}, {@code partition.engine}, {@code partition.file},
 * {@code partition.lifecycle}, {@code partition.move}, {@code partition.producer}, {@code
 * partition.read}, {@code partition.retention}, {@code partition.ring}, {@code partition.settings},
 * {@code record}, {@code runtime}, {@code tier}, {@code traffic}.
 *
 * <ul>
 *   <li>Offsets are assigned once, in order and without gaps, and a refused append consumes none
 *       ({@code ConcurrencyTest}, {@code LogModelTest}, {@code RingTest}).
 *   <li>Only a commit rule advances the high watermark, and readers that keep a position never read
 *       above it ({@code PartitionLogTest}, {@code LateCommitTest}, {@code LateCommitModelTest}).
 *   <li>After a failed round, no acknowledged record is lost and no failed record reappears ({@code
 *       ConcurrencyTest}, {@code LogModelTest}).
 *   <li>Leader epochs never decrease ({@code EpochFloorTest}, {@code LogHostTest}).
 *   <li>Read-committed readers see no records of open or aborted transactions ({@code
 *       TransactionTest}, {@code DifferentialTest}).
 *   <li>An append allocates no objects unless it starts a new chunk of the ring ({@code
 *       AppendAllocationTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.partition;

import org.jspecify.annotations.NullMarked;
