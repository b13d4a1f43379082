// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Exchanges and bindings: which queues a message goes to. Knows names only, no queue, no socket and
 * no clock.
 */
@NullMarked
package io.mortise.protocol.amqp.routing;

import org.jspecify.annotations.NullMarked;
