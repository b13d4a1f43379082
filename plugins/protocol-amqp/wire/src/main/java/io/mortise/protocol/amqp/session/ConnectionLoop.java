// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.connections.EventLoopConnections;
import io.mortise.protocol.amqp.codec.frame.PayloadDecoder;
import io.mortise.protocol.amqp.traffic.Traffic;
import io.mortise.spi.runtime.Clock;
import io.netty.channel.EventLoop;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The state that the connections of one event loop share. Confined to that event loop. */
public final class ConnectionLoop extends EventLoopConnections<AmqpConnection> {
    private final Counters counters;
    private final Usage usage;
    private final Clock clock;
    private final Traffic traffic;
    private final List<Consumer<Traffic>> counted = new ArrayList<>();
    private final PayloadDecoder decoder = new PayloadDecoder();
    private boolean lowOnDisk;
    private long publishes;
    private long deliveries;

    public ConnectionLoop(
            EventLoop executor, Counters counters, Usage usage, Clock clock, Traffic traffic) {
        super(executor);
        this.counters = counters;
        this.usage = usage;
        this.clock = clock;
        this.traffic = traffic;
    }

    /** Returns the decoder that all connections of the event loop share. */
    public PayloadDecoder decoder() {
        return decoder;
    }

    /** The plugin's counters. */
    public Counters counters() {
        return counters;
    }

    /**
     * Returns the connection and channel counts of users and virtual hosts, across all event loops.
     */
    public Usage usage() {
        return usage;
    }

    /** Returns the plugin's traffic statistics, as of the end of the last event loop iteration. */
    public Traffic traffic() {
        return traffic;
    }

    /**
     * Schedules a statistics update for the end of the iteration, or a second later if nothing is
     * written.
     */
    void passOnLater(Consumer<Traffic> counts) {
        counted.add(counts);
    }

    /** The broker's clock. */
    Clock clock() {
        return clock;
    }

    /** Counts a published message. */
    public void countPublish() {
        publishes++;
    }

    /** Counts a delivered message. */
    public void countDelivery() {
        deliveries++;
    }

    /** Returns true if a disk that stores messages is nearly full. */
    boolean isLowOnDisk() {
        return lowOnDisk;
    }

    /** Sets {@link #isLowOnDisk}, and unblocks publishers when the shortage ends. */
    public void lowOnDisk(boolean low) {
        boolean over = lowOnDisk && !low;
        lowOnDisk = low;
        if (over) {
            forEach(connection -> connection.gate().enoughDisk());
        }
    }

    @Override
    public void publishCounts() {
        for (int i = 0; i < counted.size(); i++) {
            counted.get(i).accept(traffic);
        }
        counted.clear();
        publishes = publish(publishes, counters.publishes());
        deliveries = publish(deliveries, counters.deliveries());
        publishBytes(counters.receivedBytes(), counters.sentBytes());
    }
}
