// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Records of share groups (KIP-932) on the broker's queues: one queue for each group and partition,
 * one consumer of it for each member. The queue keeps locks, delivery counts and what is durable;
 * this package turns offsets into its tags and deliveries into record batches.
 */
@NullMarked
package io.mortise.protocol.kafka.share;

import org.jspecify.annotations.NullMarked;
