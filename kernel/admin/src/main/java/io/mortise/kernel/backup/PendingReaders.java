// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.backup;

import io.mortise.spi.broker.Partition;

import java.util.List;

/** The queues, sessions and other readers whose pending messages a backup must contain. */
@FunctionalInterface
public interface PendingReaders {
    /**
     * Returns for each partition, in the same order, an offset below which no reader needs a
     * record, now or later. May block.
     */
    List<Long> firstNeeded(List<Partition> partitions);
}
