// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.listener;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;

/**
 * The active node, to which a {@link ConnectionRelay} connects. Its {@code toString} names the
 * node.
 */
public interface RelayTarget {
    /** Receives the result of one attempt, on the attempt's event loop. */
    interface Callback {
        /**
         * Called when the node serves the connection. Handlers that are added now get all its
         * bytes.
         */
        void connected();

        /**
         * Called if the attempt has failed. The channel is closed.
         *
         * @param retriable false if the node has refused the connection for good
         */
        void failed(String why, boolean retriable);
    }

    /**
     * Connects a new channel to the node, and sends a header for its {@link RelayIntake}. Must be
     * called on {@code loop}, and does not block.
     */
    void connect(Channel channel, EventLoop loop, byte[] header, Callback callback);
}
