// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/**
 * Moves the records that a partition has in earlier storage engines to its current one.
 *
 * <p>Imports {@code partition.core}, {@code partition.engine}, {@code partition.lifecycle}, {@code
 * partition.read}, {@code partition.retention} and {@code partition.settings}.
 */
@NullMarked
package io.mortise.kernel.partition.move;

import org.jspecify.annotations.NullMarked;
