// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.session;

import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.Metrics.Counter;

/**
 * The plugin's counters. Thread-safe. {@link ConnectionLoop} accumulates the per-message counts and
 * adds them once per event loop iteration.
 *
 * @param publishes PUBLISH packets received from clients
 * @param deliveries PUBLISH packets written to clients
 * @param receivedBytes bytes read from clients
 * @param sentBytes bytes written to clients
 * @param receivedPackets packets of every type read from clients
 * @param sentPackets packets of every type written to clients
 * @param receivedPayloadBytes payload bytes of received publishes
 * @param sentPayloadBytes payload bytes of deliveries
 * @param openedConnections connections accepted
 * @param refusedPublishes publishes that the broker refused
 * @param refusedConnects CONNECTs answered with an error
 * @param banned connections refused or closed because of a ban
 * @param malformed connections closed because of an invalid packet
 * @param keepAliveTimeouts connections closed by the keep alive timeout
 * @param oversize deliveries dropped because they exceed the client's Maximum Packet Size
 * @param skippedHeaders record headers that cannot be represented as MQTT strings
 * @param failures unexpected exceptions on connections
 */
public record Counters(
        Counter publishes,
        Counter deliveries,
        Counter receivedBytes,
        Counter sentBytes,
        Counter receivedPackets,
        Counter sentPackets,
        Counter receivedPayloadBytes,
        Counter sentPayloadBytes,
        Counter openedConnections,
        Counter refusedPublishes,
        Counter refusedConnects,
        Counter banned,
        Counter malformed,
        Counter keepAliveTimeouts,
        Counter oversize,
        Counter skippedHeaders,
        Counter failures) {

    /** Registers the counters. */
    public static Counters in(Metrics metrics) {
        return new Counters(
                counter(metrics, "publishes", "PUBLISH packets taken from clients"),
                counter(metrics, "deliveries", "PUBLISH packets written to clients"),
                counter(metrics, "received_bytes", "Bytes read from clients"),
                counter(metrics, "sent_bytes", "Bytes written to clients"),
                counter(metrics, "received_packets", "Packets of every type read from clients"),
                counter(metrics, "sent_packets", "Packets of every type written to clients"),
                counter(metrics, "received_payload_bytes", "Payloads of the publishes"),
                counter(metrics, "sent_payload_bytes", "Payloads of the deliveries"),
                counter(metrics, "connections_opened", "Connections accepted"),
                counter(metrics, "publishes_refused", "Publishes that the broker refused"),
                counter(metrics, "connects_refused", "CONNECTs answered with an error"),
                counter(metrics, "connections_banned", "Connections refused or closed for a ban"),
                counter(metrics, "connections_faulty", "Connections closed for faulty packets"),
                counter(metrics, "keepalive_timeouts", "Connections closed for silence"),
                counter(metrics, "deliveries_oversize", "Deliveries larger than the client takes"),
                counter(metrics, "headers_skipped", "Record headers that MQTT cannot carry"),
                counter(metrics, "failures", "Unexpected exceptions on connections"));
    }

    private static Counter counter(Metrics metrics, String name, String help) {
        return metrics.counter("mortise_mqtt_" + name + "_total", help);
    }
}
