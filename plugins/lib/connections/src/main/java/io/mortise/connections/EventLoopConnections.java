// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections;

import io.mortise.spi.plugin.Metrics.Counter;
import io.mortise.spi.security.Principal;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The connections of one event loop and the state that they share. All methods except {@link
 * #connections} must be called on that loop.
 *
 * @param <C> the protocol's connection type
 */
public abstract class EventLoopConnections<C extends OpenConnection> {
    /** The tick rate of the {@linkplain #wheel timeout wheel}. */
    public static final int TICKS_PER_SECOND = 2;

    private static final long TICK_MILLIS = 1_000L / TICKS_PER_SECOND;

    private final EventLoop executor;
    private final TimeoutWheel wheel = new TimeoutWheel();
    private final AtomicInteger connections = new AtomicInteger();
    private List<OpenConnection> writing = new ArrayList<>();
    private List<OpenConnection> flushing = new ArrayList<>();
    private boolean flushScheduled;
    private long receivedBytes;
    private long sentBytes;
    private @Nullable Future<?> ticking;

    protected EventLoopConnections(EventLoop executor) {
        this.executor = executor;
    }

    /** Returns the event loop. */
    public final EventLoop executor() {
        return executor;
    }

    /** Returns the number of open connections. May be called from any thread. */
    public final int connections() {
        return connections.get();
    }

    /** Returns the wheel that tracks the connections' deadlines. */
    public final TimeoutWheel wheel() {
        return wheel;
    }

    /** Registers a connection until {@link #remove} is called. */
    public final void add(C connection) {
        connections.incrementAndGet();
        wheel.add(connection);
        if (ticking == null) {
            ticking =
                    executor.scheduleWithFixedDelay(
                            this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Unregisters a connection. Repeated calls have no effect. */
    public final void remove(C connection) {
        if (wheel.remove(connection)) {
            connections.decrementAndGet();
            publishCounts();
        }
        if (wheel.isEmpty() && ticking != null) {
            ticking.cancel(false);
            ticking = null;
        }
    }

    /** Calls {@code action} for every connection. The action may close any connection. */
    public final void forEach(Consumer<C> action) {
        List<C> all = new ArrayList<>(connections());
        wheel.forEach(entry -> all.add(typed(entry)));
        all.forEach(action);
    }

    /** Closes the connections of the given principals, who must authenticate again. */
    public final void revoke(Set<Principal> principals) {
        forEach(connection -> connection.revoke(principals));
    }

    /** Counts bytes that were read from a client. */
    public final void countReceived(int bytes) {
        receivedBytes += bytes;
    }

    final void countSent(int bytes) {
        sentBytes += bytes;
    }

    /** Adds the bytes that were counted since the last call to the given counters. */
    protected final void publishBytes(Counter received, Counter sent) {
        receivedBytes = publish(receivedBytes, received);
        sentBytes = publish(sentBytes, sent);
    }

    /** Adds {@code count} to the counter and returns 0, with which the caller resets its count. */
    protected static long publish(long count, Counter counter) {
        if (count > 0) {
            counter.add(count);
        }
        return 0;
    }

    /**
     * Publishes the loop's local counts to the metrics. Called at the end of each turn of the loop
     * and at each tick.
     */
    public void publishCounts() {}

    /**
     * Schedules a flush of the connection after the reads and tasks that are already queued on the
     * loop.
     */
    final void endTurnOf(OpenConnection connection) {
        writing.add(connection);
        if (!flushScheduled) {
            flushScheduled = true;
            executor.execute(this::flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        List<OpenConnection> batch = writing;
        writing = flushing;
        flushing = batch;
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).endTurn();
        }
        batch.clear();
        publishCounts();
    }

    private void tick() {
        wheel.tick();
        publishCounts();
    }

    @SuppressWarnings("unchecked") // only add() inserts entries
    private C typed(TimeoutWheel.Entry entry) {
        return (C) entry;
    }
}
