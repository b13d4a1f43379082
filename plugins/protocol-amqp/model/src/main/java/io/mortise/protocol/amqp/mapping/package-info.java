// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Between AMQP and the broker's messages: exchanges and routing keys to addresses, properties to
 * headers, refusals to reply codes. The only place that knows both sides.
 */
@NullMarked
package io.mortise.protocol.amqp.mapping;

import org.jspecify.annotations.NullMarked;
