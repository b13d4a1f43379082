// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Exchanges and bindings, which determine the queues of a message. This package works on names only
 * and does not depend on queues, sockets or clocks.
 */
@NullMarked
package io.mortise.protocol.amqp.routing;

import org.jspecify.annotations.NullMarked;
