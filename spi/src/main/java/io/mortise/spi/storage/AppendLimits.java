// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.storage;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Implemented by a {@link StorageEngine} that refuses batches for their size or for lack of room
 * other than {@link DiskSpace}. A batch may be acknowledged before the engine receives it, so the
 * kernel must learn of a refusal earlier.
 *
 * <p>If an engine nevertheless fails to write a partition on several nodes, the cluster takes that
 * partition out of service and keeps its batches in the Raft log.
 */
@ConsumerType
public interface AppendLimits {
    /**
     * Called once, before the first log is opened. From then on the kernel enforces the limits, and
     * {@link LogStorage#append} must accept every batch. In a cluster, another node may have
     * admitted it, so the limits can be exceeded by the appends of about a second.
     */
    void enforceBeforeAppend();

    /**
     * Decides whether batches may be appended. Called for every append, on any thread, and must not
     * block.
     *
     * @param batchBytes their size, or 1 to ask whether the engine is full
     * @param pendingBytes the size of the admitted batches that the engine has not received yet
     * @return null to admit them, or a message for the client with the limit and the remedy
     */
    @Nullable String refusal(int batchBytes, long pendingBytes);
}
