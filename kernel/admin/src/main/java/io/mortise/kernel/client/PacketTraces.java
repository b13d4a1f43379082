// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.client;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.protocol.ClientSupervision.Client;
import io.mortise.spi.protocol.ClientSupervision.TracedPacket;
import io.mortise.spi.runtime.Clock;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The traces of this node, which are held in memory only. Thread-safe. */
public final class PacketTraces {
    /** The maximum number of traces, running or ended. */
    static final int MAX_TRACES = 8;

    private static final long RETENTION_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final Clock clock;
    private final List<PacketTrace> all = new ArrayList<>();
    private volatile PacketTrace[] running = new PacketTrace[0];
    private final List<Consumer<List<PacketTrace>>> listeners = new CopyOnWriteArrayList<>();
    private long lastId;

    PacketTraces(Clock clock) {
        this.clock = clock;
    }

    boolean mayTrace(String clientId) {
        for (PacketTrace trace : running) {
            if (trace.maySelect(clientId)) {
                return true;
            }
        }
        return false;
    }

    void add(Client client, TracedPacket packet) {
        add(client, packet, packet.payload() == null ? 0 : packet.payload().readableBytes());
    }

    /** Adds a packet of which only the beginning of the payload is given. */
    void add(Client client, TracedPacket packet, int payloadBytes) {
        long now = clock.wallMillis();
        for (PacketTrace trace : running) {
            if (now < trace.endMillis() && trace.selects(client, packet)) {
                trace.add(now, client, packet, payloadBytes);
            }
        }
    }

    /** Starts a trace, or throws a {@link RefusedException} if there are too many. */
    public synchronized PacketTrace start(PacketTrace.Spec spec, int seconds) {
        if (all.size() == MAX_TRACES) {
            throw new RefusedException(
                    Reason.QUOTA_EXCEEDED,
                    "the broker keeps at most "
                            + MAX_TRACES
                            + " traces, running or ended; delete one first");
        }
        long now = clock.wallMillis();
        var trace = new PacketTrace(Long.toString(++lastId), spec, now, now + seconds * 1_000L);
        all.add(trace);
        refresh();
        return trace;
    }

    /** Returns the traces of all tenants, oldest first. */
    public synchronized List<PacketTrace> all() {
        return List.copyOf(all);
    }

    public boolean isRunning(PacketTrace trace) {
        return clock.wallMillis() < trace.endMillis();
    }

    /** Ends a trace early. It stays readable. */
    public synchronized void stop(PacketTrace trace) {
        trace.endAt(clock.wallMillis());
        refresh();
    }

    public synchronized void delete(PacketTrace trace) {
        all.remove(trace);
        refresh();
    }

    /** Takes ended traces off the path of packets, and deletes those that ended a day ago. */
    synchronized void refresh() {
        long now = clock.wallMillis();
        all.removeIf(it -> now - it.endMillis() >= RETENTION_MILLIS);
        PacketTrace[] before = running;
        running = all.stream().filter(this::isRunning).toArray(PacketTrace[]::new);
        if (!Arrays.equals(before, running)) {
            listeners.forEach(it -> it.accept(List.of(running)));
        }
    }

    /** Passes the running traces to a listener, now and whenever they change. */
    synchronized Registration onChange(Consumer<List<PacketTrace>> listener) {
        listeners.add(listener);
        listener.accept(List.of(running));
        return () -> listeners.remove(listener);
    }
}
