// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.netty.channel.Channel;

/**
 * An accepted channel that has yet to be passed to a plugin.
 *
 * @param listener the name of the listener that accepted it
 * @param pending the channel's first-frame timeout
 */
record Arrival(
        Channel channel,
        String listener,
        boolean encrypted,
        ReadBuffers buffers,
        FirstFrameTimeouts.Pending pending) {
    /** Returns a copy for a handover to another plugin, with that plugin's first-frame timeout. */
    Arrival again(FirstFrameTimeouts.Pending next) {
        return new Arrival(channel, listener, encrypted, buffers, next);
    }
}
