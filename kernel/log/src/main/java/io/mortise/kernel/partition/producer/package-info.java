// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The state that is derived from a log's batches: producers, transactions and leader epochs. Not
 * thread-safe.
 *
 * <p>Imports {@code compaction}, {@code record}.
 */
@NullMarked
package io.mortise.kernel.partition.producer;

import org.jspecify.annotations.NullMarked;
