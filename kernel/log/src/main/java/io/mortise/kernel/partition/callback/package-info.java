// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Runs append callbacks and advance listeners on the executors of their callers.
 *
 * <p>Imports no other package of the kernel.
 */
@NullMarked
package io.mortise.kernel.partition.callback;

import org.jspecify.annotations.NullMarked;
