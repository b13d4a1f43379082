// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.handler.Access;
import io.mortise.protocol.amqp.handler.HostEntrance;
import io.mortise.protocol.amqp.handler.LoopHandlers;
import io.mortise.protocol.amqp.handler.Router;
import io.mortise.protocol.amqp.handler.Topology;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.session.AmqpSettings;
import io.mortise.protocol.amqp.session.ConnectionLoop;
import io.mortise.protocol.amqp.v10.message.DeliveryEncoder;
import io.mortise.protocol.amqp.v10.message.TypeCodec;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.ProtocolContext;
import io.netty.channel.ChannelHandler;

/** The services that the AMQP 1.0 connections of one event loop share. Confined to that loop. */
public final class LoopServices {
    private final LoopHandlers shared;
    private final ProtocolContext context;
    private final VirtualHosts hosts;
    private final ContainerRegistry containers;
    private final String nodeName;
    private final HostEntrance entrance;
    private final TypeCodec codec = TypeCodec.amqp();
    private final TypeCodec saslCodec = TypeCodec.sasl();
    private final DeliveryEncoder encoder = new DeliveryEncoder(codec);

    /**
     * Creates the services of a loop.
     *
     * @param shared the handlers that AMQP 0-9-1 has on the same loop
     */
    public LoopServices(
            LoopHandlers shared,
            ProtocolContext context,
            VirtualHosts hosts,
            ContainerRegistry containers,
            String nodeName) {
        this.shared = shared;
        this.context = context;
        this.hosts = hosts;
        this.containers = containers;
        this.nodeName = nodeName;
        this.entrance = new HostEntrance(context.broker(), hosts);
    }

    /** Returns the Netty handler for a new connection, which reads it from its first byte. */
    public ChannelHandler newHandler(Connection accepted) {
        return new FrameHandler(this, accepted);
    }

    ProtocolContext context() {
        return context;
    }

    VirtualHosts hosts() {
        return hosts;
    }

    ContainerRegistry containers() {
        return containers;
    }

    String nodeName() {
        return nodeName;
    }

    HostEntrance entrance() {
        return entrance;
    }

    TypeCodec codec() {
        return codec;
    }

    TypeCodec saslCodec() {
        return saslCodec;
    }

    DeliveryEncoder encoder() {
        return encoder;
    }

    ConnectionLoop loop() {
        return shared.loop();
    }

    AmqpSettings settings() {
        return shared.settings();
    }

    Access access() {
        return shared.access();
    }

    Router router() {
        return shared.router();
    }

    Topology topology() {
        return shared.topology();
    }
}
