// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Maps RocketMQ names and messages to topics and records, as docs/mapping.md describes. Performs no
 * I/O.
 */
@NullMarked
package io.mortise.protocol.rocketmq.mapping;

import org.jspecify.annotations.NullMarked;
