// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.transport;

/**
 * Receives the request messages of one call. Invoked on the connection's event loop; must not
 * block.
 */
@FunctionalInterface
public interface CallListener {
    /** Called for each request message. The listener takes ownership of the array. */
    void message(byte[] message);

    /** Called when the client has finished sending. */
    default void halfClosed() {
        // Most calls end without waiting for this event.
    }
}
