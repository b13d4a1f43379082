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
 * The open connections of a protocol that has no state per event loop. Protocols with such state
 * use {@link ServedLoops}. Thread-safe.
 *
 * @param <C> the protocol's state for a connection
 */
public final class ConnectionSet<C> {
    private final Map<Channel, C> open = new ConcurrentHashMap<>();

    /** Adds a connection, which is removed when its channel closes. */
    public void add(Channel channel, C connection) {
        open.put(channel, connection);
        channel.closeFuture().addListener(_ -> open.remove(channel));
    }

    /** Returns the number of open connections. */
    public int size() {
        return open.size();
    }

    /** Calls {@code action} for each open connection, on the calling thread. */
    public void forEach(Consumer<C> action) {
        open.values().forEach(action);
    }

    /** Blocks until all connections have closed or {@code clock} reaches the deadline. */
    public void awaitClosed(Clock clock, long deadlineNanos) {
        for (Channel channel : open.keySet()) {
            long left = Math.max(0, deadlineNanos - clock.nanoTime());
            channel.closeFuture().awaitUninterruptibly(left, TimeUnit.NANOSECONDS);
        }
    }
}
