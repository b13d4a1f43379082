// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The handlers for the methods of AMQP 0-9-1. They run on the connection's event loop. */
@NullMarked
package io.mortise.protocol.amqp.handler;

import org.jspecify.annotations.NullMarked;
