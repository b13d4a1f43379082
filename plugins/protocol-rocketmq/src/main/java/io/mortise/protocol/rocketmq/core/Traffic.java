// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.Metrics.Counter;

import java.util.concurrent.atomic.AtomicInteger;

/** The plugin's traffic metrics, for remoting and gRPC combined. Thread-safe. */
public record Traffic(
        Counter publishes,
        Counter deliveries,
        Counter receivedBytes,
        Counter sentBytes,
        AtomicInteger connections) {
    /** Registers the metrics. */
    public static Traffic in(Metrics metrics) {
        var connections = new AtomicInteger();
        metrics.gauge("mortise_rocketmq_connections", "Open connections", connections::get);
        return new Traffic(
                metrics.counter(
                        "mortise_rocketmq_publishes_total", "Messages taken from producers"),
                metrics.counter("mortise_rocketmq_deliveries_total", "Messages sent to consumers"),
                metrics.counter("mortise_rocketmq_received_bytes_total", "Bytes read from clients"),
                metrics.counter("mortise_rocketmq_sent_bytes_total", "Bytes written to clients"),
                connections);
    }
}
