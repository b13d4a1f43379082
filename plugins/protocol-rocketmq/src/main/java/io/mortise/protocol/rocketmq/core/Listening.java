// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.ConnectionAcceptor;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.protocol.ProtocolContext;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;

/** Opens the plugin's listeners and resolves their advertised endpoints. */
public final class Listening {
    private static final Logger LOG = LoggerFactory.getLogger(Listening.class);

    private Listening() {}

    /**
     * Like {@link ProtocolContext#listen}, but falls back to a free port if mortise.yaml sets no
     * port and the default port is in use. Adding this plugin therefore does not prevent a broker
     * from starting.
     */
    public static Registration open(
            ProtocolContext context, ListenerSpec spec, ConnectionAcceptor acceptor) {
        try {
            return context.listen(spec, acceptor);
        } catch (RefusedException taken) {
            // A configured port also overrides port 0, so in that case this call fails again.
            Registration elsewhere =
                    context.listen(
                            new ListenerSpec(
                                    spec.name(),
                                    0,
                                    spec.detector(),
                                    spec.firstFrameTimeoutSeconds(),
                                    spec.secondPortOffset()),
                            acceptor);
            LOG.warn(
                    "Listener '{}' uses a free port because it cannot bind its default port {}: {}",
                    spec.name(),
                    spec.defaultPort(),
                    taken.refusal().message());
            return elsewhere;
        }
    }

    /** Returns the advertised endpoint of the listener that the client reached, on any node. */
    public static Broker.Endpoint endpoint(Broker broker, Connection connection) {
        Broker.Endpoint reached = connection.relayEndpoint();
        if (reached != null) {
            return reached;
        }
        for (Broker.Endpoint endpoint : broker.self().endpoints()) {
            if (endpoint.listener().equals(connection.listener())) {
                return endpoint;
            }
        }
        // The listener was closed after it accepted the connection.
        var local = (InetSocketAddress) connection.channel().localAddress();
        return new Broker.Endpoint(connection.listener(), local.getHostString(), local.getPort());
    }
}
