// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The contract of a Raft group's log, which Apache Ratis and the simulator implement.
 *
 * <p>Imports nothing else of the kernel.
 */
@NullMarked
package io.mortise.kernel.cluster.group;

import org.jspecify.annotations.NullMarked;
