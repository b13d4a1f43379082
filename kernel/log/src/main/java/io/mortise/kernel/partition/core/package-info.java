// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The path of an append: {@link LogStateMachine} owns a partition's state, and an {@link
 * EngineWriter} writes the batches of all partitions of one engine.
 *
 * <p>Imports {@code compaction}, {@code directory}, {@code partition.callback}, {@code
 * partition.file}, {@code partition.producer}, {@code partition.ring}, {@code partition.settings},
 * {@code record}, {@code runtime}, {@code tier}.
 */
@NullMarked
package io.mortise.kernel.partition.core;

import org.jspecify.annotations.NullMarked;
