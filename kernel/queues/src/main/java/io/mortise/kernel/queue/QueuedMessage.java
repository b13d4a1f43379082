// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.PartitionKey;

/**
 * A message of a queue, as a later process finds it again.
 *
 * @param queue its key in the log of queues
 */
public record QueuedMessage(String queue, PartitionKey partition, long offset) {}
