// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** What the broker does for each method of AMQP 0-9-1. On the connection's event loop. */
@NullMarked
package io.mortise.protocol.amqp.handler;

import org.jspecify.annotations.NullMarked;
