// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Sink and source connectors for RabbitMQ and other AMQP 0-9-1 brokers. */
@NullMarked
package io.mortise.connector.amqp;

import org.jspecify.annotations.NullMarked;
