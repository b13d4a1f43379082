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

/** What the connections of one event loop share. On that loop. */
public final class ConnectionLoop extends EventLoopConnections<ClientConnection> {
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

    /** Decodes for every connection of the loop. */
    public PayloadDecoder decoder() {
        return decoder;
    }

    /** The plugin's counters. */
    public Counters counters() {
        return counters;
    }

    /** What users and virtual hosts have, on all loops. */
    public Usage usage() {
        return usage;
    }

    /** What goes through the plugin, as of the last turn's end. */
    public Traffic traffic() {
        return traffic;
    }

    /** Has counts passed on when the turn ends, or a second later where nothing is written. */
    void passOnLater(Consumer<Traffic> counts) {
        counted.add(counts);
    }

    /** The broker's clock. */
    Clock clock() {
        return clock;
    }

    /** Counts a message taken. */
    public void countPublish() {
        publishes++;
    }

    /** Counts a message written. */
    public void countDelivery() {
        deliveries++;
    }

    /** Whether a disk that messages go to is nearly full. */
    boolean isLowOnDisk() {
        return lowOnDisk;
    }

    /** See {@link #isLowOnDisk}. */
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
