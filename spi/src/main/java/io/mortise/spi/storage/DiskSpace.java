// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.storage;

import org.osgi.annotation.versioning.ConsumerType;

import java.io.IOException;

/**
 * Implemented by a {@link StorageEngine} that keeps a reserve of free space on its disk. When the
 * reserve is reached, the kernel refuses the records of clients before they reach the engine, and
 * raises an alarm. It still appends its own state, such as acknowledgements and consumer offsets,
 * so that consumers keep working. The engine should accept those appends as long as it safely can.
 */
@ConsumerType
public interface DiskSpace {
    /**
     * Returns the free bytes beyond the reserve: negative if less than the reserve is free, and
     * {@link Long#MAX_VALUE} if no reserve is configured. Called on any thread; may block.
     */
    long bytesAboveReserve() throws IOException;
}
