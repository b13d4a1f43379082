// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq;

import io.mortise.protocol.rocketmq.core.Listening;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.grpc.GrpcServer;
import io.mortise.protocol.rocketmq.handler.GroupViews;
import io.mortise.protocol.rocketmq.handler.Handlers;
import io.mortise.protocol.rocketmq.handler.Remoting;
import io.mortise.protocol.rocketmq.pop.PopQueues;
import io.mortise.protocol.rocketmq.session.RemotingConnection;
import io.mortise.protocol.rocketmq.tls.OptionalTls;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.ConsumerGroupChanges;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.TopicNaming;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** A started plugin: its listeners and its connections. */
final class RocketMqServer implements Protocol, ConsumerGroupChanges, TopicNaming {
    private static final int DEFAULT_PORT = 9876;
    private static final int FIRST_FRAME_TIMEOUT_SECONDS = 10;

    private final Services services;
    private final Remoting remoting;
    private final Handlers handlers;
    private final GroupViews groups;
    private final OptionalTls tls = new OptionalTls();
    private final GrpcServer grpc;
    private final Set<RemotingConnection> connections = ConcurrentHashMap.newKeySet();

    /** In the order of their start. */
    private final List<Registration> parts = new ArrayList<>();

    RocketMqServer(ProtocolContext context) {
        this.services = part(Services.start(context));
        this.remoting = new Remoting(services, part(new PopQueues(services)));
        this.grpc = part(new GrpcServer(services, remoting.pop(), tls));
        this.handlers = part(new Handlers(remoting));
        this.groups = new GroupViews(remoting);
        try {
            part(
                    context.broker()
                            .security()
                            .onRevoked(users -> connections.forEach(it -> it.revoke(users))));
            part(
                    Listening.open(
                            context,
                            new ListenerSpec(
                                    "rocketmq",
                                    DEFAULT_PORT,
                                    new RemotingDetector(),
                                    FIRST_FRAME_TIMEOUT_SECONDS),
                            this::accept));
            part(grpc.listen());
        } catch (RuntimeException refused) {
            close();
            throw refused;
        }
    }

    private <T extends Registration> T part(T started) {
        parts.add(started);
        return started;
    }

    private void accept(Connection accepted) {
        var connection = new RemotingConnection(accepted, services, remoting.clients(), handlers);
        connections.add(connection);
        services.traffic().connections().incrementAndGet();
        accepted.channel()
                .closeFuture()
                .addListener(
                        _ -> {
                            connections.remove(connection);
                            services.traffic().connections().decrementAndGet();
                        });
        tls.add(accepted, null);
        accepted.channel().pipeline().addLast(connection);
    }

    @Override
    public CompletionStage<Collection<String>> groupNames(TenantId tenant) {
        return groups.groupNames(tenant);
    }

    @Override
    public CompletionStage<Group> group(TenantId tenant, String name) {
        return groups.group(tenant, name);
    }

    @Override
    public CompletionStage<Void> moveGroup(TenantId tenant, String name, List<Position> positions) {
        return groups.moveGroup(tenant, name, positions);
    }

    @Override
    public CompletionStage<Void> deleteGroup(TenantId tenant, String name) {
        return groups.deleteGroup(tenant, name);
    }

    @Override
    public Map<String, String> namesOf(Topic topic) {
        String name = services.names().spelled(topic.name());
        return name == null ? Map.of() : Map.of("topic", name);
    }

    @Override
    public boolean ready() {
        return services.offsets().loaded();
    }

    @Override
    public void drain(long timeoutNanos) {
        connections.forEach(RemotingConnection::drain);
        long deadline = services.clock().nanoTime() + timeoutNanos;
        grpc.drain(timeoutNanos);
        for (RemotingConnection connection : connections) {
            connection
                    .connection()
                    .channel()
                    .closeFuture()
                    .awaitUninterruptibly(
                            Math.max(0, deadline - services.clock().nanoTime()),
                            TimeUnit.NANOSECONDS);
        }
        services.offsets().write();
    }

    @Override
    public void close() {
        parts.reversed().forEach(Registration::close);
    }
}
