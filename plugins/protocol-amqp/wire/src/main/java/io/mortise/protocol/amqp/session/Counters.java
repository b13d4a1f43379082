// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.Metrics.Counter;

/**
 * The plugin's counters. Thread-safe. Per-message counts are accumulated by {@link ConnectionLoop}
 * and added once per event loop iteration.
 *
 * @param publishes messages received from clients
 * @param deliveries messages written to clients
 * @param receivedBytes bytes read from clients
 * @param sentBytes bytes written to clients
 * @param returns messages returned as unroutable
 * @param refusedLogins logins that were refused
 * @param channelErrors channels closed because of a client error
 * @param connectionErrors connections closed because of a client error
 * @param heartbeatTimeouts connections closed because of missed heartbeats
 * @param failures unexpected exceptions on connections
 */
public record Counters(
        Counter publishes,
        Counter deliveries,
        Counter receivedBytes,
        Counter sentBytes,
        Counter returns,
        Counter refusedLogins,
        Counter channelErrors,
        Counter connectionErrors,
        Counter heartbeatTimeouts,
        Counter failures) {

    /** Registers the counters. */
    public static Counters in(Metrics metrics) {
        return new Counters(
                counter(metrics, "publishes", "Messages received from clients"),
                counter(metrics, "deliveries", "Messages written to clients"),
                counter(metrics, "received_bytes", "Bytes read from clients"),
                counter(metrics, "sent_bytes", "Bytes written to clients"),
                counter(metrics, "returns", "Messages sent back as unroutable"),
                counter(metrics, "logins_refused", "Logins that were refused"),
                counter(metrics, "channel_errors", "Channels closed because of a client error"),
                counter(
                        metrics,
                        "connection_errors",
                        "Connections closed because of a client error"),
                counter(
                        metrics,
                        "heartbeat_timeouts",
                        "Connections closed because of missed heartbeats"),
                counter(metrics, "failures", "Unexpected exceptions on connections"));
    }

    private static Counter counter(Metrics metrics, String name, String help) {
        return metrics.counter("mortise_amqp_" + name + "_total", help);
    }
}
