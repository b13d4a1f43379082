// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Removes records by age, size or request, and keeps those that readers hold.
 *
 * <p>Imports {@code partition.core}, {@code partition.engine}, {@code partition.lifecycle}, {@code
 * partition.read}, {@code partition.settings}, {@code record} and {@code runtime}.
 */
@NullMarked
package io.mortise.kernel.partition.retention;

import org.jspecify.annotations.NullMarked;
