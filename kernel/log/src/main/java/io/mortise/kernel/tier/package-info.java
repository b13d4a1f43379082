// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The root of a tiered partition, which the metadata stores and the log reads.
 *
 * <p>Imports {@code compaction}.
 */
@NullMarked
package io.mortise.kernel.tier;

import org.jspecify.annotations.NullMarked;
