// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.netty.channel.Channel;

/**
 * An accepted channel on its way to a plugin.
 *
 * @param listener by which it came
 * @param pending ends its first-frame time-out
 */
record Arrival(
        Channel channel,
        String listener,
        boolean encrypted,
        ReadBuffers buffers,
        FirstFrames.Pending pending) {
    /** The same on its way to another plugin, which has a time-out of its own. */
    Arrival again(FirstFrames.Pending next) {
        return new Arrival(channel, listener, encrypted, buffers, next);
    }
}
