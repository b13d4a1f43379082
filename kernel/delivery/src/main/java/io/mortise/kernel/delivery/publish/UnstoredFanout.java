// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.publish;

import io.netty.buffer.ByteBuf;

/** Passes messages that are never stored to every event loop of their tenant. Thread-safe. */
@FunctionalInterface
public interface UnstoredFanout {
    /**
     * Delivers a message to the live subscribers.
     *
     * @param single a message encoded by {@code SingleMessage}; a shared heap buffer that must not
     *     be modified
     */
    void deliver(ByteBuf single);
}
