// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Reads and timestamp searches that may need the storage engine.
 *
 * <p>Imports {@code partition.callback}, {@code partition.core}, {@code partition.engine}, {@code
 * record}, {@code tier}.
 */
@NullMarked
package io.mortise.kernel.partition.read;

import org.jspecify.annotations.NullMarked;
