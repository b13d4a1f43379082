// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Durable named positions, from which connectors and other named readers and writers resume. The
 * entry point is {@link io.mortise.kernel.position.Positions}. {@link
 * io.mortise.kernel.position.Transactions} commits records of several partitions atomically with
 * the positions after them. The design is described in docs/internals/transactions.md.
 *
 * <p>Imports {@code delivery}, {@code delivery.message}, {@code partition}, {@code record}, {@code
 * runtime} and {@code state}.
 *
 * <ul>
 *   <li>Written positions survive a crash, and writes with an earlier epoch are refused ({@code
 *       PositionsTest}).
 *   <li>Records and positions are committed together or not at all, regardless of crashes, and no
 *       transaction stays open for long ({@code PositionTransactionTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.position;

import org.jspecify.annotations.NullMarked;
