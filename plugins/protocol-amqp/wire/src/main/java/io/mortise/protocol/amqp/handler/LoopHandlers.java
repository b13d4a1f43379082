// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.connections.ServedLoops;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.session.AmqpSettings;
import io.mortise.protocol.amqp.session.ConnectionLoop;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.runtime.Clock;

import java.util.random.RandomGenerator;

/** The request handlers that the connections of one event loop share. */
public final class LoopHandlers implements ServedLoops.Member {
    private final ConnectionLoop loop;
    private final AmqpSettings settings;
    private final ConnectionHandler connection;
    private final ChannelHandler channel;
    private final PublishHandler publish;
    private final EarlierWork earlierWork;
    private final ConsumerRights consumerRights;
    private final Access access;
    private final Router router;
    private final Topology topology;

    public LoopHandlers(
            ConnectionLoop loop,
            AmqpSettings settings,
            Broker broker,
            VirtualHosts hosts,
            Clock clock,
            RandomGenerator random) {
        this.loop = loop;
        this.settings = settings;
        this.access = new Access(broker.security(), hosts);
        this.router = new Router(hosts, access, clock);
        this.topology = new Topology(hosts, access);
        this.consumerRights = new ConsumerRights(access);
        this.connection = new ConnectionHandler(broker, hosts, settings);
        this.publish = new PublishHandler(router);
        this.earlierWork = new EarlierWork(hosts);
        this.channel =
                new ChannelHandler(
                        new ExchangeHandler(topology),
                        new QueueHandler(hosts, topology, random),
                        new ConsumeHandler(hosts, access, consumerRights, broker, clock, random),
                        new TransactionHandler(publish));
    }

    /** Returns the event loop state that these handlers belong to. */
    @Override
    public ConnectionLoop loop() {
        return loop;
    }

    public Access access() {
        return access;
    }

    public Router router() {
        return router;
    }

    public Topology topology() {
        return topology;
    }

    public AmqpSettings settings() {
        return settings;
    }

    ConnectionHandler connection() {
        return connection;
    }

    ChannelHandler channel() {
        return channel;
    }

    PublishHandler publish() {
        return publish;
    }

    ConsumerRights consumerRights() {
        return consumerRights;
    }

    EarlierWork earlierWork() {
        return earlierWork;
    }
}
