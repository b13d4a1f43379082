// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The kernel's sockets: listeners, accepted connections and their bounds, TLS, WebSocket, the PROXY
 * protocol, and the event loops of each run of a plugin.
 *
 * <p>Imports {@code runtime}.
 *
 * <ul>
 *   <li>A client that has not logged in holds at most 1 KB of buffers beside those of a handshake,
 *       and not for long ({@code ListenersTest}, {@code HalfOpenTest}).
 *   <li>Protocols that share a port each get their own connections ({@code ListenersTest}).
 *   <li>The console's port opens MQTT to nobody whom MQTT's listeners shut out, unless it is told
 *       to ({@code WebSocketTest}, {@code ListenerLifeTest}).
 *   <li>Only this package makes event loops ({@code ArchitectureTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.listener;

import org.jspecify.annotations.NullMarked;
