// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Virtual hosts and the objects declared in them, shared by all connections. Durable exchanges and
 * bindings are definitions in the broker's metadata; queues are the broker's own queues.
 */
@NullMarked
package io.mortise.protocol.amqp.host;

import org.jspecify.annotations.NullMarked;
