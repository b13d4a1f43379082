// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Messages that are kept aside until they are due or their owner has decided. {@link
 * io.mortise.kernel.held.BrokerHeldMessages} is the way in. How it works:
 * docs/internals/held-messages.md.
 *
 * <p>Imports {@code delivery}, {@code partition}, {@code record}, {@code state}.
 *
 * <ul>
 *   <li>A message that was held is appended once and not before its time, and one that was
 *       cancelled never, whatever dies or fails when ({@code HeldMessagesTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.held;

import org.jspecify.annotations.NullMarked;
