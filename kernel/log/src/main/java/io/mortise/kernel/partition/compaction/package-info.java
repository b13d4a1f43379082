// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Plans and runs the key compaction of one log.
 *
 * <p>Imports {@code compaction}, {@code directory}, {@code partition.core}, {@code partition.file},
 * {@code partition.lifecycle}, {@code partition.read}, {@code partition.retention}, {@code
 * partition.settings}.
 */
@NullMarked
package io.mortise.kernel.partition.compaction;

import org.jspecify.annotations.NullMarked;
