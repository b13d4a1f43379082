// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Encodes and decodes AMQP 1.0 values, and converts messages and addresses to those of the broker.
 * It has no connection state.
 */
@NullMarked
package io.mortise.protocol.amqp.v10.message;

import org.jspecify.annotations.NullMarked;
