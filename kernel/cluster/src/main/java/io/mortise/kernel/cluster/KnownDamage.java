// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.partition.Replica;
import io.mortise.kernel.partition.Replicas;
import io.mortise.kernel.partition.core.DamagedRange;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The last damaged range of each of this node's logs. It outlives a reopening, so that the node
 * does not serve from them while another node may have intact copies. Thread-safe.
 */
public final class KnownDamage {
    private final Map<Replicas.Key, DamagedRange> ranges = new ConcurrentHashMap<>();

    void add(DamagedRange range) {
        ranges.merge(Replicas.Key.of(range.log()), range, (a, b) -> a.from() >= b.from() ? a : b);
    }

    /** Describes a damaged range that has not been deleted since, or returns null. */
    @Nullable String describe(Replicas replicas) {
        for (Map.Entry<Replicas.Key, DamagedRange> entry : ranges.entrySet()) {
            Replica replica = replicas.find(entry.getKey());
            DamagedRange range = entry.getValue();
            if (replica != null && (range.to() < 0 || replica.committed().start() < range.to())) {
                return replica + ": " + range;
            }
        }
        return null;
    }
}
