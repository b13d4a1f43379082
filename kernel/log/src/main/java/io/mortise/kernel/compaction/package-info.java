// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Decides which records of a compacted log are kept. It follows Apache Kafka's rules: keep the
 * latest record of each key, and keep tombstones and transaction markers until their delete horizon
 * (KIP-534). The package transforms batches in memory and does no I/O.
 *
 * <p>Imports {@code record}.
 *
 * <ul>
 *   <li>No key loses its latest value, and no offset changes ({@code BatchFilterTest}, {@code
 *       CompactionModelTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.compaction;

import org.jspecify.annotations.NullMarked;
