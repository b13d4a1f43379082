// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Compact sets and tables of the offsets of one partition. Not thread-safe.
 *
 * <p>Imports {@code delivery.message}, {@code timer}.
 */
@NullMarked
package io.mortise.kernel.queue.offset;

import org.jspecify.annotations.NullMarked;
