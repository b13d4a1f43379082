// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The members of a cluster.
 *
 * <p>Imports nothing else of the kernel.
 */
@NullMarked
package io.mortise.kernel.cluster.member;

import org.jspecify.annotations.NullMarked;
