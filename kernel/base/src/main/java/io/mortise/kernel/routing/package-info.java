// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Maps addresses to topics and partitions, and finds the subscriptions that match an address.
 * Performs no I/O.
 *
 * <p>Imports no other package of the kernel.
 *
 * <ul>
 *   <li>Keys get the same partitions as with Kafka's Java client ({@code AddressMappingTest}).
 *   <li>The index returns the same subscriptions as matching each filter separately ({@code
 *       SubscriptionIndexTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.routing;

import org.jspecify.annotations.NullMarked;
