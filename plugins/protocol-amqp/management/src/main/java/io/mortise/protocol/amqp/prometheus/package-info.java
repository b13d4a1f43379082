// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * RabbitMQ's Prometheus metrics, under the names that its dashboards and alerts use. All values are
 * collected on request.
 */
@NullMarked
package io.mortise.protocol.amqp.prometheus;

import org.jspecify.annotations.NullMarked;
