// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import org.osgi.annotation.versioning.ConsumerType;

/** A running protocol plugin. */
@ConsumerType
public interface Protocol extends AutoCloseable {
    /**
     * Returns true if the protocol is ready to serve clients. The broker is not ready until this
     * returns true. May be called from any thread.
     */
    boolean ready();

    /**
     * Closes all connections gracefully, as the protocol prescribes, and lets work in progress
     * finish. The protocol's listeners are already closed. This method may block for up to {@code
     * timeoutNanos}. The kernel closes any connections that are still open afterwards.
     */
    void drain(long timeoutNanos);

    /**
     * Stops the protocol's threads and releases its resources. Called once after {@link #drain},
     * even if that failed.
     */
    @Override
    void close() throws Exception;
}
