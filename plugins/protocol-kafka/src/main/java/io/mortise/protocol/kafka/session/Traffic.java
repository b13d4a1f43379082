// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.session;

import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.Metrics.Counter;

/**
 * The plugin's traffic counters, updated once per request, response or batch. Thread-safe.
 *
 * @param publishes the records in accepted batches
 * @param deliveries the offsets returned by fetches; records are not counted, because batches are
 *     sent from file to socket without being read
 * @param receivedBytes the bytes of requests
 * @param sentBytes the bytes of responses
 * @param throttled the pauses of connections that exceeded a quota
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
                metrics.counter("mortise_kafka_publishes_total", "Records accepted from producers"),
                metrics.counter("mortise_kafka_deliveries_total", "Offsets sent to consumers"),
                metrics.counter("mortise_kafka_received_bytes_total", "Bytes read from clients"),
                metrics.counter("mortise_kafka_sent_bytes_total", "Bytes written to clients"),
                metrics.counter(
                        "mortise_kafka_throttled_total",
                        "Pauses of connections that exceeded a quota"));
    }
}
