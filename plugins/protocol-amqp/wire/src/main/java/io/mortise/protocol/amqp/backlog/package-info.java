// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Moves the backlog of RabbitMQ's queues into the queues of the same names. The plugin is
 * RabbitMQ's client here, on the thread of an administrative request.
 */
@NullMarked
package io.mortise.protocol.amqp.backlog;

import org.jspecify.annotations.NullMarked;
