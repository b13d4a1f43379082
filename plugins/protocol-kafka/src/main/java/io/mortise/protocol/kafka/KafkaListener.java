// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka;

import io.mortise.connections.ConnectionSet;
import io.mortise.connections.StartedParts;
import io.mortise.protocol.kafka.codec.FrameDecoder;
import io.mortise.protocol.kafka.handler.FetchSessions;
import io.mortise.protocol.kafka.handler.Services;
import io.mortise.protocol.kafka.quota.ClientQuotas;
import io.mortise.protocol.kafka.session.ApiTable;
import io.mortise.protocol.kafka.session.GroupMembers;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.protocol.kafka.session.LoginRules;
import io.mortise.protocol.kafka.session.StartOffsets;
import io.mortise.protocol.kafka.session.Traffic;
import io.mortise.protocol.kafka.session.WarmUp;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.StatelessProtocolContext;
import io.mortise.spi.security.Principal;
import io.netty.channel.ChannelOption;
import io.netty.handler.timeout.IdleStateHandler;

import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The plugin's listener and its connections, which is all of the plugin on a broker node. */
final class KafkaListener implements Protocol {
    private static final int DEFAULT_PORT = 9092;
    private static final int FIRST_FRAME_TIMEOUT_SECONDS = 10;

    private final ProtocolContext context;
    private final WarmUp warmUp;
    private final int maxRequestBytes;
    private final long maxIdleMillis;
    private final int sendBufferBytes;
    private final LoginRules logins;
    private final ClientQuotas quotas;
    private final ApiTable apis;
    private final Traffic traffic;
    private final GroupMembers members;
    private final StartOffsets starts;
    private final ConnectionSet<KafkaConnection> connections = new ConnectionSet<>();
    private final StartedParts parts = new StartedParts();
    private final Registration listener;

    /** Builds the table of handlers. */
    interface Apis {
        ApiTable create(Services services, FetchSessions sessions, ClientQuotas quotas);
    }

    KafkaListener(ProtocolContext context, Apis handlers) {
        this.context = context;
        PluginConfig config = context.config();
        this.maxRequestBytes = Math.toIntExact(config.integer("request.max.bytes"));
        this.logins = new LoginRules(context);
        this.members = new GroupMembers(context.clock());
        this.starts = new StartOffsets(context.broker().topics(), context.clock());
        this.warmUp = new WarmUp(context.scheduler());
        this.maxIdleMillis = config.integer("connections.max.idle.ms");
        this.sendBufferBytes = Math.toIntExact(config.integer("socket.send.buffer.bytes"));
        var services =
                new Services(
                        context.broker(),
                        context.scheduler(),
                        context.clock(),
                        starts,
                        new Services.Settings(config.flag("auto.create.topics"), config));
        try {
            var sessions =
                    new FetchSessions(
                            context,
                            Math.toIntExact(
                                    config.integer("max.incremental.fetch.session.cache.slots")));
            this.quotas = parts.add(new ClientQuotas(context.definitions(), context.clock()));
            this.apis = handlers.create(services, sessions, quotas);
            this.traffic = Traffic.in(context.metrics());
            context.metrics()
                    .gauge("mortise_kafka_connections", "Open connections", connections::size);
            parts.add(context.broker().security().onRevoked(this::revoke));
            this.listener =
                    parts.add(
                            context.listen(
                                    new ListenerSpec(
                                            KafkaProtocol.LISTENER,
                                            DEFAULT_PORT,
                                            new KafkaDetector(),
                                            FIRST_FRAME_TIMEOUT_SECONDS),
                                    this::accept));
        } catch (RuntimeException e) {
            parts.close();
            throw e;
        }
    }

    Traffic traffic() {
        return traffic;
    }

    StartOffsets starts() {
        return starts;
    }

    ClientQuotas quotas() {
        return quotas;
    }

    private void accept(Connection accepted) {
        if (sendBufferBytes > 0) {
            // The operating system may pace buffered data with timers, so a larger send buffer
            // costs more than it gains.
            accepted.channel().config().setOption(ChannelOption.SO_SNDBUF, sendBufferBytes);
        }
        KafkaConnection connection =
                new KafkaConnection(
                        accepted,
                        apis,
                        new Identity(logins, accepted.remote()),
                        members.newTracker(),
                        traffic,
                        quotas,
                        context.broker().quotas(),
                        context.clock(),
                        context.broker().memory());
        connections.add(accepted.channel(), connection);
        Principal forwarded = accepted.forwardedPrincipal();
        if (forwarded != null) {
            connection.identity().acceptForwarded(connection, forwarded);
        }
        if (forwarded != null || context instanceof StatelessProtocolContext) {
            accepted.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        }
        // Only the broker node knows whether its client is idle.
        long idleMillis = forwarded == null ? maxIdleMillis : 0;
        accepted.channel()
                .pipeline()
                .addLast(
                        new IdleStateHandler(0, 0, idleMillis, TimeUnit.MILLISECONDS),
                        new FrameDecoder(
                                maxRequestBytes,
                                connection.frameMemory(),
                                connection::admitsLargeFrame),
                        connection);
        warmUp.await(connection);
    }

    private void revoke(Set<Principal> principals) {
        connections.forEach(it -> it.loop().execute(() -> it.revoke(principals)));
    }

    @Override
    public boolean ready() {
        return true;
    }

    @Override
    public void drain(long timeoutNanos) {
        listener.close();
        connections.forEach(it -> it.loop().execute(it::drain));
        connections.awaitClosed(context.clock(), context.clock().nanoTime() + timeoutNanos);
    }

    @Override
    public void close() {
        parts.close();
    }
}
