// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.prometheus;

import io.mortise.protocol.amqp.management.HttpListener;
import io.mortise.protocol.amqp.management.ManagementContext;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listener that Prometheus scrapes. AMQP clients are served even if it cannot be opened. */
public final class MetricsServer implements AutoCloseable {
    /** The listener's name in mortise.yaml. */
    public static final String LISTENER = "amqp-prometheus";

    private static final Logger LOG = LoggerFactory.getLogger(MetricsServer.class);
    private static final int PORT = 15692;

    private final @Nullable HttpListener listener;

    public MetricsServer(ManagementContext inside) {
        HttpListener open = null;
        try {
            open = new HttpListener(inside.context(), LISTENER, PORT, new MetricsResponder(inside));
        } catch (RefusedException e) {
            LOG.warn(
                    "Cannot open the listener for RabbitMQ's Prometheus metrics; AMQP clients are"
                            + " not affected: {}",
                    e.refusal().message());
        }
        this.listener = open;
    }

    @Override
    public void close() {
        if (listener != null) {
            listener.close();
        }
    }
}
