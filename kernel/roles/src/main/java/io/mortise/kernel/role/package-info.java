// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Starts and stops the nodes of a cluster: members, broker nodes and journal nodes. It is the only
 * package of {@code kernel/} that joins {@code broker} with {@code cluster}.
 *
 * <p>Imports all other packages of the kernel, except those of its optional modules.
 *
 * <ul>
 *   <li>A client gets no refusal for an append that may still commit ({@code ReopenTest}).
 *   <li>A single node runs without this package and {@code cluster} ({@code OptionalModulesTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.role;

import org.jspecify.annotations.NullMarked;
