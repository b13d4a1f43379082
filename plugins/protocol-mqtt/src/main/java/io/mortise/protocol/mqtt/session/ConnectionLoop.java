// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.session;

import io.mortise.connections.EventLoopConnections;
import io.mortise.protocol.mqtt.codec.PacketDecoder;
import io.mortise.spi.protocol.ClientSupervision;
import io.netty.channel.EventLoop;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The state that the connections of one event loop share. Confined to that loop. */
public final class ConnectionLoop extends EventLoopConnections<ClientConnection> {
    private static final long BAN_CHECK_DELAY_MILLIS = 200;

    private final Counters counters;
    private final ClientSupervision supervision;
    private final AtomicBoolean banCheckPending = new AtomicBoolean();
    private final PacketDecoder decoder = new PacketDecoder();
    private long publishes;
    private long deliveries;
    private long receivedPackets;
    private long sentPackets;
    private long receivedPayloadBytes;
    private long sentPayloadBytes;

    public ConnectionLoop(EventLoop executor, Counters counters, ClientSupervision supervision) {
        super(executor);
        this.supervision = supervision;
        this.counters = counters;
    }

    /** Returns the decoder that all connections of the event loop share. */
    public PacketDecoder decoder() {
        return decoder;
    }

    /** The plugin's counters. */
    public Counters counters() {
        return counters;
    }

    public ClientSupervision supervision() {
        return supervision;
    }

    /**
     * Closes the connections of banned clients soon. May be called from any thread. Bans that
     * arrive in quick succession share one pass over the connections.
     */
    public void checkBans() {
        if (banCheckPending.compareAndSet(false, true)) {
            var _ =
                    executor()
                            .schedule(
                                    this::closeBanned,
                                    BAN_CHECK_DELAY_MILLIS,
                                    TimeUnit.MILLISECONDS);
        }
    }

    private void closeBanned() {
        banCheckPending.set(false);
        forEach(ClientConnection::closeIfBanned);
    }

    /** Counts a received PUBLISH. */
    public void countPublish(int payloadBytes) {
        publishes++;
        receivedPayloadBytes += payloadBytes;
    }

    /** Counts a sent PUBLISH. */
    public void countDelivery(int payloadBytes) {
        deliveries++;
        sentPackets++;
        sentPayloadBytes += payloadBytes;
    }

    /** Counts a packet of any type that was read. */
    public void countReceivedPacket() {
        receivedPackets++;
    }

    /** Counts a sent packet other than PUBLISH. */
    public void countSentPacket() {
        sentPackets++;
    }

    @Override
    public void publishCounts() {
        publishes = publish(publishes, counters.publishes());
        deliveries = publish(deliveries, counters.deliveries());
        publishBytes(counters.receivedBytes(), counters.sentBytes());
        receivedPackets = publish(receivedPackets, counters.receivedPackets());
        sentPackets = publish(sentPackets, counters.sentPackets());
        receivedPayloadBytes = publish(receivedPayloadBytes, counters.receivedPayloadBytes());
        sentPayloadBytes = publish(sentPayloadBytes, counters.sentPayloadBytes());
    }
}
