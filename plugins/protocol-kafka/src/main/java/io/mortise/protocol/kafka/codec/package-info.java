// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/**
 * Encodes and decodes Kafka messages: frames, headers, and {@code Readable} and {@code Writable}
 * adapters for Netty buffers. Contains no request handling.
 */
@NullMarked
package io.mortise.protocol.kafka.codec;

import org.jspecify.annotations.NullMarked;
