// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections;

import io.mortise.spi.runtime.Clock;
import io.netty.channel.Channel;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The open connections of a protocol that keeps nothing for each event loop; one that does has
 * {@link ServedLoops}. Any thread.
 *
 * @param <C> what the protocol keeps for a connection
 */
public final class ConnectionSet<C> {
    private final Map<Channel, C> open = new ConcurrentHashMap<>();

    /** Holds a connection until its channel closes. */
    public void add(Channel channel, C connection) {
        open.put(channel, connection);
        channel.closeFuture().addListener(_ -> open.remove(channel));
    }

    /** How many are open. */
    public int size() {
        return open.size();
    }

    /** Calls {@code action} for each, on this thread. */
    public void forEach(Consumer<C> action) {
        open.values().forEach(action);
    }

    /** Blocks until all have closed, or until {@code clock} shows the deadline. */
    public void awaitClosed(Clock clock, long deadlineNanos) {
        for (Channel channel : open.keySet()) {
            long left = Math.max(0, deadlineNanos - clock.nanoTime());
            channel.closeFuture().awaitUninterruptibly(left, TimeUnit.NANOSECONDS);
        }
    }
}
