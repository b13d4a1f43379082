// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import io.mortise.kernel.directory.Directories;
import io.mortise.kernel.partition.callback.CallbackDispatchers;
import io.mortise.kernel.partition.file.EpochFloor;
import io.mortise.kernel.partition.ring.RingMemory;
import io.mortise.kernel.partition.settings.PartitionOptions;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The services and state shared by all partitions of one node.
 *
 * @param files the partition state folder
 * @param budget decides whether a partition may track more producers
 * @param replication the cluster that replicates the logs, or null on a single node
 */
public record PartitionContext(
        PartitionOptions options,
        Clock clock,
        Scheduler scheduler,
        FileLayer files,
        Directories directories,
        StorageReferences references,
        RingMemory memory,
        EpochFloor epochs,
        CallbackDispatchers dispatchers,
        PartitionMetrics metrics,
        DamagedRanges damage,
        CommitPolicy commitPolicy,
        AtomicReference<MemoryBudget> budget,
        AtomicReference<@Nullable RemoteLogs> remote,
        Readers readers,
        CommitGate commits,
        @Nullable Replication replication) {
    /** Returns true if this node is a member of a cluster. */
    public boolean isReplicated() {
        return replication != null;
    }

    /** Returns the object store, which is set before a tiered log is opened. */
    public RemoteLogs remoteLogs() {
        return Objects.requireNonNull(remote.get());
    }
}
