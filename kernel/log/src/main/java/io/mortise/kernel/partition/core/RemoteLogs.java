// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.core;

import io.mortise.kernel.partition.settings.PartitionInfo;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.LogId;
import io.mortise.spi.Registration;
import io.mortise.spi.tiered.RemoteLog;
import io.netty.buffer.ByteBuf;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;

/**
 * The object store, as the partitions of a node use it. Thread-safe; only {@link #reserveLargeRead}
 * and {@link #join} block.
 */
public interface RemoteLogs {
    /**
     * Returns the version of a log that a root names.
     *
     * @throws IOException if a plugin that is needed does not run
     */
    RemoteLog open(LogId id, RemoteRoot root) throws IOException;

    /** Makes the start offset of a single node's tiered log durable, in its root. */
    CompletionStage<?> commitStart(LogId id, long offset);

    /**
     * Waits for the memory to read a block that is larger than readers expect. The result may be
     * closed more than once.
     */
    Registration reserveLargeRead(long bytes) throws IOException;

    /** Reports a failed read to the operator. */
    void readFailed(PartitionInfo log, IOException cause);

    /**
     * Replaces the stubs among stored batches by whole batches. The result ends before a missing or
     * damaged body.
     *
     * @param recent true at the end of a log, where other readers soon need the rest of the packs
     * @throws IOException if the first batch is such a stub, or the store is unavailable
     */
    ByteBuffer join(ByteBuf stored, boolean recent) throws IOException;
}
