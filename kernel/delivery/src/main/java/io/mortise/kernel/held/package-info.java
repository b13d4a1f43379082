// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Stores messages outside their topic until they are due or their owner commits or cancels them.
 * The entry point is {@link io.mortise.kernel.held.BrokerHeldMessages}. The design is described in
 * docs/internals/held-messages.md.
 *
 * <p>Imports {@code delivery}, {@code delivery.append}, {@code delivery.message}, {@code
 * delivery.publish}, {@code delivery.read}, {@code partition}, {@code partition.settings}, {@code
 * record}, {@code routing}, {@code runtime} and {@code state}.
 *
 * <ul>
 *   <li>A held message is appended exactly once and not before it is due, and a cancelled message
 *       is never appended, regardless of crashes and failures ({@code HeldMessagesTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.held;

import org.jspecify.annotations.NullMarked;
