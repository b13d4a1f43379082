// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.cluster.BrokerLeases.Lease;
import io.mortise.kernel.metadata.FeatureLevel;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The feature level that the broker nodes support. A node of an earlier release still counts for a
 * while after its lease has ended, because it could not register again at a higher level. Not
 * thread-safe.
 */
final class BrokerNodeLevel {
    static final long ABSENCE_NANOS = TimeUnit.MINUTES.toNanos(10);

    // Of the last observation that had a node of an earlier release.
    private int level = FeatureLevel.LATEST.number();
    private long seenNanos;

    /** The most nodes that were registered together while one had an earlier release. */
    private int nodes;

    /** Observes the current leases, and returns the highest level that every node supports. */
    FeatureLevel supported(List<Lease> leases, long nowNanos) {
        int lowest =
                leases.stream()
                        .mapToInt(Lease::maxFeatureLevel)
                        .reduce(FeatureLevel.LATEST.number(), Math::min);
        if (lowest < FeatureLevel.LATEST.number()) {
            level = lowest;
            seenNanos = nowNanos;
            nodes = Math.max(nodes, leases.size());
        } else if (leases.size() >= nodes || nowNanos - seenNanos >= ABSENCE_NANOS) {
            level = lowest;
            nodes = 0;
        }
        return FeatureLevel.of(level);
    }
}
