// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The blocking operations on a log: opening, recovering, changing engines, closing and deleting.
 *
 * <p>Imports {@code directory}, {@code partition.core}, {@code partition.engine}, {@code
 * partition.file}, {@code partition.producer}, {@code partition.read}, {@code partition.settings},
 * {@code tier}.
 */
@NullMarked
package io.mortise.kernel.partition.lifecycle;

import org.jspecify.annotations.NullMarked;
