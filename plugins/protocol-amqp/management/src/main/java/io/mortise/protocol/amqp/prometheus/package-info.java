// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * RabbitMQ's metrics for Prometheus, by the names that its dashboards and alerts know. Everything
 * is gathered when somebody asks.
 */
@NullMarked
package io.mortise.protocol.amqp.prometheus;

import org.jspecify.annotations.NullMarked;
