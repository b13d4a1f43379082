// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The most recent batches of each partition in memory, and the budget that all rings share.
 *
 * <p>Imports {@code partition.callback}, {@code record}.
 */
@NullMarked
package io.mortise.kernel.partition.ring;

import org.jspecify.annotations.NullMarked;
