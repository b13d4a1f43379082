// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.mirror;

import io.mortise.spi.broker.Partition;
import io.netty.buffer.ByteBuf;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A broker node's own access to the object store and to journal groups. Thread-safe; the reads
 * block.
 */
public interface MirrorStore {
    /** Returns true if the active node has confirmed that both use the same store. */
    boolean isReady();

    /**
     * Returns at least the first of some stored batches, with whole batches in place of stubs.
     * Packs of groups need no ready store.
     */
    ByteBuffer join(ByteBuf stored, boolean recent) throws IOException;

    /** Reads below the local start offset. The result is empty if the active node must answer. */
    ByteBuffer readUploaded(Partition log, long offset, int maxBytes) throws IOException;
}
