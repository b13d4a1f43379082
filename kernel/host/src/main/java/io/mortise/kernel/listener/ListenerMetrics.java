// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.Metrics.Counter;

import java.util.function.IntSupplier;

/** The metrics of listeners and event loops. */
final class ListenerMetrics {
    private final Metrics metrics;
    private final Counter overdue;
    private final Counter stalls;

    ListenerMetrics(Metrics metrics) {
        this.metrics = metrics;
        this.overdue =
                metrics.counter(
                        "mortise_listener_overdue_total",
                        "Connections closed because their first complete frame did not arrive in"
                                + " time");
        this.stalls =
                metrics.counter(
                        "mortise_listener_stalls_total",
                        "Times that an event loop was blocked for 100 ms or longer");
    }

    /** Counts connections closed by the first-frame timeout. */
    Counter overdue() {
        return overdue;
    }

    /** Counts event loop stalls. */
    Counter stalls() {
        return stalls;
    }

    /** Counts connections refused because of the connection limit or a full heap. */
    Counter refused(String listener) {
        return metrics.counter(
                "mortise_listener_refused_total",
                "Connections closed because the listener had reached maxConnections or the heap"
                        + " was full",
                "listener",
                listener);
    }

    /** Registers a gauge for the expiry time of a listener's certificate. */
    Registration expiry(String listener, ServerCertificate certificate) {
        return metrics.gauge(
                "mortise_listener_certificate_expiry_seconds",
                "Expiry time of the listener's certificate in seconds since the Unix epoch",
                () -> certificate.expires().getEpochSecond(),
                "listener",
                listener);
    }

    /** Registers a gauge for a listener's open connections. */
    Registration connections(String listener, IntSupplier open) {
        return metrics.gauge(
                "mortise_listener_connections",
                "Open connections",
                open::getAsInt,
                "listener",
                listener);
    }
}
