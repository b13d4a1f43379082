// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Virtual hosts: what clients declared, shared by all connections. Exchanges and bindings that are
 * durable are definitions in the broker's metadata, queues are the broker's own.
 */
@NullMarked
package io.mortise.protocol.amqp.host;

import org.jspecify.annotations.NullMarked;
