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
 * The connections of one event loop, and what they share. On that loop, but for {@link
 * #connections}.
 *
 * @param <C> the protocol's connection
 */
public abstract class EventLoopConnections<C extends OpenConnection> {
    /** Ticks of the {@linkplain #wheel wheel}. */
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

    /** The loop itself. */
    public final EventLoop executor() {
        return executor;
    }

    /** Open connections. Any thread. */
    public final int connections() {
        return connections.get();
    }

    /** Deadlines of the connections. */
    public final TimeoutWheel wheel() {
        return wheel;
    }

    /** Counts a connection in until {@link #remove}. */
    public final void add(C connection) {
        connections.incrementAndGet();
        wheel.add(connection);
        if (ticking == null) {
            ticking =
                    executor.scheduleWithFixedDelay(
                            this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Forgets a connection; a second time does nothing. */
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

    /** Shows every connection; the action may close any. */
    public final void forEach(Consumer<C> action) {
        List<C> all = new ArrayList<>(connections());
        wheel.forEach(entry -> all.add(typed(entry)));
        all.forEach(action);
    }

    /** Ends the connections of users who must show again who they are. */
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

    /** Passes on the bytes that were counted since the last call. */
    protected final void publishBytes(Counter received, Counter sent) {
        receivedBytes = publish(receivedBytes, received);
        sentBytes = publish(sentBytes, sent);
    }

    /** Passes a count on, and answers what is left of it: 0. */
    protected static long publish(long count, Counter counter) {
        if (count > 0) {
            counter.add(count);
        }
        return 0;
    }

    /** Passes on what was counted: at each turn's end, and with each tick. */
    public void publishCounts() {}

    /** Runs after the reads and tasks of this turn that are queued already. */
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

    @SuppressWarnings("unchecked") // only add puts entries there
    private C typed(TimeoutWheel.Entry entry) {
        return (C) entry;
    }
}
