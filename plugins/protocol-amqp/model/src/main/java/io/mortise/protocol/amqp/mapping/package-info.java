// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Converts between AMQP and the broker's messages: exchanges and routing keys to addresses,
 * properties to headers, and refusals to reply codes. Only this package knows both representations.
 */
@NullMarked
package io.mortise.protocol.amqp.mapping;

import org.jspecify.annotations.NullMarked;
