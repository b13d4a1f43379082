// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.storage;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * An optional capability of a {@link LogStorage}: non-blocking reads. They let a reader on an event
 * loop fetch previously read data without switching to another thread.
 */
@ConsumerType
public interface ImmediateReads {
    /**
     * Reads like {@link LogStorage#read} if that needs neither I/O nor waiting for a lock. Data in
     * a file that was verified earlier is lent as a {@link LogSlice.Region}. May be called from any
     * thread and must never block.
     *
     * @return a non-empty slice that begins at {@code offset}, or null. After null, the caller uses
     *     {@link LogStorage#read} to obtain the data or the error
     */
    @Nullable LogSlice readIfReady(long offset, long limit, int maxBytes);
}
