// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The connections, sessions and links of AMQP 1.0, and the JMS destinations and transactions on
 * them. A connection and all its parts are confined to its event loop.
 */
@NullMarked
package io.mortise.protocol.amqp.v10;

import org.jspecify.annotations.NullMarked;
