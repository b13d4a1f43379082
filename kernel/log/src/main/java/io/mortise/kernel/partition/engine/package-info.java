// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The running storage engines, and the engine and directory that store each generation of a log.
 *
 * <p>Imports {@code directory}, {@code partition.core}, {@code partition.file}, {@code
 * partition.settings}.
 */
@NullMarked
package io.mortise.kernel.partition.engine;

import org.jspecify.annotations.NullMarked;
