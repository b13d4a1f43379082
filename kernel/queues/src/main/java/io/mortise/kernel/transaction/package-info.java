// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Transactions of plugins: records of several partitions and acknowledgements of queues, all or
 * none. {@link io.mortise.kernel.transaction.PluginTransactions} is the way in. How it works:
 * docs/internals/transactions.md.
 *
 * <p>Imports {@code delivery}, {@code position}, {@code queue}, {@code record}.
 *
 * <ul>
 *   <li>A message is gone from its queue exactly if the records of its transaction count, whatever
 *       dies or fails when ({@code PluginTransactionTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.transaction;

import org.jspecify.annotations.NullMarked;
