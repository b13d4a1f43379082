// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.transport;

/** The service's end of one call. Told on the connection's loop; must not block. */
@FunctionalInterface
public interface CallListener {
    /** Hands over a message, which is the listener's to keep. */
    void message(byte[] message);

    /** The client sends no more. */
    default void halfClosed() {
        // most calls end by themselves
    }
}
