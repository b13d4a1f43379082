// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.session;

import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.Metrics.Counter;

/**
 * What goes through the plugin, added once for each request, response or batch. Any thread.
 *
 * @param publishes records of the batches that were taken
 * @param deliveries offsets that fetches were answered with; batches are not opened to count their
 *     records, since they go from the file to the socket
 * @param receivedBytes of requests
 * @param sentBytes of responses
 * @param throttled pauses of connections that have exceeded a quota
 */
public record Traffic(
        Counter publishes,
        Counter deliveries,
        Counter receivedBytes,
        Counter sentBytes,
        Counter throttled) {
    /** Registers the counters. */
    public static Traffic in(Metrics metrics) {
        return new Traffic(
                metrics.counter("mortise_kafka_publishes_total", "Records taken from producers"),
                metrics.counter("mortise_kafka_deliveries_total", "Offsets sent to consumers"),
                metrics.counter("mortise_kafka_received_bytes_total", "Bytes read from clients"),
                metrics.counter("mortise_kafka_sent_bytes_total", "Bytes written to clients"),
                metrics.counter(
                        "mortise_kafka_throttled_total",
                        "Pauses of connections that exceeded a quota"));
    }
}
