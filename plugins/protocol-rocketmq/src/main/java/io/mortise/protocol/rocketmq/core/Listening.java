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

/** Opens the plugin's listeners, and says where clients reach them. */
public final class Listening {
    private static final Logger LOG = LoggerFactory.getLogger(Listening.class);

    private Listening() {}

    /**
     * As {@link ProtocolContext#listen}. Where mortise.yaml names no port and the usual one is
     * taken, a free one is used: a broker that started without this plugin starts with it.
     */
    public static Registration open(
            ProtocolContext context, ListenerSpec spec, ConnectionAcceptor acceptor) {
        try {
            return context.listen(spec, acceptor);
        } catch (RefusedException taken) {
            // A port that is configured wins over this one too, and is refused again.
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
                    "Listener '{}' is on a free port instead of {}: {}",
                    spec.name(),
                    spec.defaultPort(),
                    taken.refusal().message());
            return elsewhere;
        }
    }

    /** What the listener of a connection advertises. */
    public static Broker.Endpoint endpoint(Broker broker, Connection connection) {
        for (Broker.Endpoint endpoint : broker.self().endpoints()) {
            if (endpoint.listener().equals(connection.listener())) {
                return endpoint;
            }
        }
        // The listener has been closed since.
        var local = (InetSocketAddress) connection.channel().localAddress();
        return new Broker.Endpoint(connection.listener(), local.getHostString(), local.getPort());
    }
}
