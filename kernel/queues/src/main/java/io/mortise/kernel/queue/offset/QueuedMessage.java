// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.offset;

import io.mortise.kernel.delivery.message.PartitionKey;

/**
 * Identifies a message of a queue across restarts.
 *
 * @param queue the queue's key in the state log
 */
public record QueuedMessage(String queue, PartitionKey partition, long offset) {}
