// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/**
 * Journal groups: the role of their nodes, their registration and drains on the active node, and
 * the puts and reads of their packs.
 *
 * <p>Imports {@code admin}, {@code cluster}, {@code cluster.peer}, {@code cluster.replication},
 * {@code config}, {@code ingest}, {@code listener}, {@code metadata}, {@code node}, {@code
 * partition}, {@code partition.core}, {@code partition.read}, {@code partition.settings}, {@code
 * record}, {@code remote}, {@code remote.service}, {@code role}, {@code runtime}, {@code stream},
 * {@code topic}.
 *
 * <ul>
 *   <li>A group deletes a ledger only by order of the members with which it has registered, and
 *       only an operator gives its packs up ({@code JournalGroupFaultsTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.journal;

import org.jspecify.annotations.NullMarked;
