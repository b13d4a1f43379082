// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Transactions of plugins, which atomically append records to several partitions and acknowledge
 * queue messages. The entry point is {@link io.mortise.kernel.transaction.PluginTransactions}. See
 * docs/internals/transactions.md.
 *
 * <p>Imports {@code delivery}, {@code delivery.loop}, {@code delivery.message}, {@code
 * delivery.publish}, {@code position}, {@code queue}, {@code queue.core}, {@code queue.offset},
 * {@code record}, {@code runtime}.
 *
 * <ul>
 *   <li>A message leaves its queue if and only if the records of its transaction are committed,
 *       regardless of crashes and failures ({@code PluginTransactionTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.transaction;

import org.jspecify.annotations.NullMarked;
