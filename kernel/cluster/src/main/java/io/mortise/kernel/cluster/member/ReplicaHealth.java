// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Set;

/**
 * The conditions of a node's replica that the other nodes act on.
 *
 * @param truncated true if its Raft log may lack entries that it had confirmed
 * @param fullEngines the refusal of each engine that has reached its limit, by engine
 * @param failedLogs the logs that it has failed to write since its last checkpoint
 * @param suspendedLog describes those that it has taken out of service, or null
 * @param divergence describes a log that has contradicted the Raft log since its start, or null
 * @param slowDisk describes a disk that is slow or hangs, or null
 */
public record ReplicaHealth(
        boolean truncated,
        Map<String, String> fullEngines,
        Set<String> failedLogs,
        @Nullable String suspendedLog,
        @Nullable String divergence,
        @Nullable String slowDisk) {
    public static final ReplicaHealth GOOD =
            new ReplicaHealth(false, Map.of(), Set.of(), null, null, null);

    public ReplicaHealth {
        fullEngines = Map.copyOf(fullEngines);
        failedLogs = Set.copyOf(failedLogs);
    }
}
