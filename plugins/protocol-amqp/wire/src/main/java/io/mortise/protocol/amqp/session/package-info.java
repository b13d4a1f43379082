// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The state of a connection and its channels. It is confined to the connection's event loop and is
 * discarded when the connection closes.
 */
@NullMarked
package io.mortise.protocol.amqp.session;

import org.jspecify.annotations.NullMarked;
