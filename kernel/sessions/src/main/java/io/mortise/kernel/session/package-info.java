// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Sessions of MQTT clients: connections, subscriptions, messages in flight, retained messages and
 * wills. A session is confined to its connection's event loop. State that outlives the connection
 * is stored in {@link io.mortise.kernel.state.StateLog}s. See docs/internals/sessions.md for the
 * design.
 *
 * <p>Imports {@code delivery}, {@code delivery.append}, {@code delivery.feed}, {@code
 * delivery.lookup}, {@code delivery.loop}, {@code delivery.message}, {@code delivery.publish},
 * {@code stream}, {@code mirror}, {@code postings}, {@code queue}, {@code queue.core}, {@code
 * record}, {@code routing}, {@code runtime}, {@code state} and {@code timer}.
 *
 * <ul>
 *   <li>State confirmed by a CONNACK, SUBACK, PUBREC or PUBACK survives a crash ({@code
 *       SessionCrashTest}, {@code SessionModelTest}).
 *   <li>A QoS 2 publish is in the log exactly once, even if any one partition fails ({@code
 *       SessionFaultsTest}).
 *   <li>The last message that a subscriber receives for an address is the newest ({@code
 *       RetainedStateTest}, {@code SessionModelTest}).
 *   <li>A client id has at most one connection ({@code SessionTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.session;

import org.jspecify.annotations.NullMarked;
