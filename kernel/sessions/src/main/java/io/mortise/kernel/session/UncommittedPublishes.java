// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.SequencedListener;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The partitions in which a lent session's publishes of QoS 0 may be uncommitted, since those are
 * answered before their commit. Confined to the session's event loop.
 */
final class UncommittedPublishes implements SequencedListener {
    private static final int MIN_SWEEP_SIZE = 8;

    private final Map<Partition, Long> lastOffsets = HashMap.newHashMap(1);
    private int sweepSize = MIN_SWEEP_SIZE;

    @Override
    public void sequenced(Topic topic, int partition, long offset) {
        Partition log = topic.partition(partition);
        if (log != null) {
            lastOffsets.put(log, offset);
        }
        if (lastOffsets.size() >= sweepSize) {
            removeCommitted();
        }
    }

    private void removeCommitted() {
        lastOffsets.entrySet().removeIf(it -> it.getValue() < it.getKey().highWatermark());
        sweepSize = Math.max(MIN_SWEEP_SIZE, 2 * lastOffsets.size());
    }

    List<PartitionKey> partitions() {
        removeCommitted();
        return lastOffsets.keySet().stream().map(PartitionKey::of).toList();
    }
}
