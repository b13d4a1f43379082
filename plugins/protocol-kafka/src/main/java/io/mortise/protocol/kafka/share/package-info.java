// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Delivers the records of share groups (KIP-932) through the broker's queues, with one queue per
 * group and partition and one queue consumer per member. The queue manages locks, delivery counts
 * and durable state; this package converts offsets to delivery tags and deliveries to record
 * batches.
 */
@NullMarked
package io.mortise.protocol.kafka.share;

import org.jspecify.annotations.NullMarked;
