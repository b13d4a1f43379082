// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.Metrics.Counter;

/**
 * The plugin's counters. Any thread; what counts per message is gathered by {@link ConnectionLoop}
 * and added once per turn.
 *
 * @param publishes messages taken from clients
 * @param deliveries messages written to clients
 * @param receivedBytes bytes read from clients
 * @param sentBytes bytes written to clients
 * @param returns messages sent back, because no queue was there for them
 * @param refusedLogins clients that were not let in
 * @param channelErrors channels closed over what the client did
 * @param connectionErrors connections closed over what the client did
 * @param heartbeatTimeouts connections closed for silence
 * @param failures exceptions that reached a connection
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
                counter(metrics, "publishes", "Messages taken from clients"),
                counter(metrics, "deliveries", "Messages written to clients"),
                counter(metrics, "received_bytes", "Bytes read from clients"),
                counter(metrics, "sent_bytes", "Bytes written to clients"),
                counter(metrics, "returns", "Messages sent back as unroutable"),
                counter(metrics, "logins_refused", "Clients that were not let in"),
                counter(metrics, "channel_errors", "Channels closed over what a client did"),
                counter(metrics, "connection_errors", "Connections closed over what a client did"),
                counter(metrics, "heartbeat_timeouts", "Connections closed for silence"),
                counter(metrics, "failures", "Unexpected exceptions on connections"));
    }

    private static Counter counter(Metrics metrics, String name, String help) {
        return metrics.counter("mortise_amqp_" + name + "_total", help);
    }
}
