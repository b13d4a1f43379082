// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import org.osgi.annotation.versioning.ConsumerType;

/** Sets up the connections that the kernel accepts for a protocol plugin. */
@ConsumerType
@FunctionalInterface
public interface ConnectionAcceptor {
    /**
     * Adds the protocol's handlers to the pipeline of an accepted channel. Called on the channel's
     * event loop, which belongs to the plugin's own event loop group. The kernel's handlers for
     * TLS, WebSocket and limits come first in the pipeline. Reading starts when this method
     * returns. If it throws an exception, the channel is closed.
     */
    void accept(Connection connection);
}
