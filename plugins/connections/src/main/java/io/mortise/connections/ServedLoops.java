// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections;

import io.mortise.spi.protocol.Connection;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Principal;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The event loops that a protocol's connections are on. Any thread.
 *
 * @param <L> what the protocol keeps for each loop
 */
public final class ServedLoops<L extends ServedLoops.Member> {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Bytes written and not yet sent, at which deliveries to a client stop and go on. */
    private static final WriteBufferWaterMark WRITE_BUFFER =
            new WriteBufferWaterMark(64 * 1024, 256 * 1024);

    /** What a protocol keeps for an event loop. */
    public interface Member {
        /** The connections of that loop. */
        EventLoopConnections<?> loop();
    }

    private final Map<EventLoop, L> loops = new ConcurrentHashMap<>();
    private final Function<EventLoop, L> make;

    /**
     * @param make called once for each event loop, on it
     */
    public ServedLoops(Function<EventLoop, L> make) {
        this.make = make;
    }

    /** Prepares the buffers of an accepted connection. On its loop, which is the answer. */
    public L accept(Connection connection) {
        connection.channel().config().setWriteBufferWaterMark(WRITE_BUFFER);
        return loops.computeIfAbsent(connection.channel().eventLoop(), make);
    }

    /** Those that have had a connection. */
    public Collection<L> all() {
        return List.copyOf(loops.values());
    }

    /** Open connections on all of them. */
    public int connections() {
        int sum = 0;
        for (L each : loops.values()) {
            sum += each.loop().connections();
        }
        return sum;
    }

    /** Has something done on each loop. */
    public void execute(Consumer<L> action) {
        for (L each : loops.values()) {
            each.loop().executor().execute(() -> action.accept(each));
        }
    }

    /** Ends the connections of users who must show again who they are. */
    public void revoke(Set<Principal> principals) {
        execute(it -> it.loop().revoke(principals));
    }

    /**
     * Says goodbye and waits until no connection is left; blocks.
     *
     * @param goodbye on each loop
     * @param timeoutNanos the longest wait; an interrupt ends it, too
     */
    public void drain(Consumer<L> goodbye, Clock clock, long timeoutNanos) {
        execute(goodbye);
        long deadlineNanos = clock.nanoTime() + timeoutNanos;
        while (connections() > 0
                && clock.nanoTime() - deadlineNanos < 0
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
