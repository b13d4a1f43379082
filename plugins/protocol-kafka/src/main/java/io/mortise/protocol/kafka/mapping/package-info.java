// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/**
 * Converts between Kafka's representations and the broker's: error codes, topic ids and names, and
 * record batches.
 */
@NullMarked
package io.mortise.protocol.kafka.mapping;

import org.jspecify.annotations.NullMarked;
