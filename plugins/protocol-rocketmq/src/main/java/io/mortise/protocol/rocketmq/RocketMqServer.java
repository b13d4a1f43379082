// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq;

import io.mortise.connections.ConnectionSet;
import io.mortise.connections.StartedParts;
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
import io.mortise.spi.protocol.ConsumerGroupHolds;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.TenantRestrictions;
import io.mortise.spi.protocol.TenantSettings;
import io.mortise.spi.protocol.TopicNaming;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** A running instance of the plugin, which owns the listeners and client connections. */
final class RocketMqServer
        implements Protocol, ConsumerGroupHolds, TopicNaming, TenantSettings, TenantRestrictions {
    private static final int DEFAULT_PORT = 9876;

    /** Clients with {@code vipChannelEnabled} connect two ports below the broker's address. */
    private static final int VIP_PORT_OFFSET = -2;

    private static final int FIRST_FRAME_TIMEOUT_SECONDS = 10;

    private final Services services;
    private final Remoting remoting;
    private final Handlers handlers;
    private final GroupViews groups;
    private final OptionalTls tls;
    private final GrpcServer grpc;
    private final ConnectionSet<RemotingConnection> connections = new ConnectionSet<>();
    private final StartedParts parts = new StartedParts();

    RocketMqServer(ProtocolContext context) {
        this.tls = new OptionalTls(context.scheduler()::execute);
        try {
            this.services = parts.add(Services.start(context));
            this.remoting = new Remoting(services, parts.add(new PopQueues(services)));
            this.grpc = parts.add(new GrpcServer(services, remoting.pop(), tls));
            this.handlers = parts.add(new Handlers(remoting));
            this.groups = new GroupViews(remoting);
            parts.add(
                    context.broker()
                            .security()
                            .onRevoked(users -> connections.forEach(it -> it.revoke(users))));
            parts.add(
                    Listening.open(
                            context,
                            new ListenerSpec(
                                    RocketMqProtocol.LISTENER,
                                    DEFAULT_PORT,
                                    new RemotingDetector(),
                                    FIRST_FRAME_TIMEOUT_SECONDS,
                                    context.config().flag("vipChannelEnabled")
                                            ? VIP_PORT_OFFSET
                                            : 0),
                            this::accept));
            parts.add(grpc.listen());
        } catch (RuntimeException refused) {
            parts.close();
            throw refused;
        }
    }

    @Override
    public List<String> restrictions(TenantId tenant) {
        List<String> kinds = new ArrayList<>();
        if (services.catalog().restrictsAnyTopic(tenant)) {
            kinds.add("RocketMQ's topic permissions");
        }
        if (services.groups().all(tenant).values().stream()
                .anyMatch(it -> !it.consumeEnable() || !it.consumeBroadcastEnable())) {
            kinds.add("RocketMQ's settings that disable consumer groups");
        }
        return kinds;
    }

    @Override
    public void removeSettings(TenantId tenant) {
        handlers.removeSettings(tenant);
    }

    private void accept(Connection accepted) {
        var connection = new RemotingConnection(accepted, services, remoting.clients(), handlers);
        connections.add(accepted.channel(), connection);
        services.traffic().connections().incrementAndGet();
        accepted.channel()
                .closeFuture()
                .addListener(_ -> services.traffic().connections().decrementAndGet());
        tls.add(accepted.channel(), null);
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
    public boolean treatsTopicsAsQueues() {
        return true;
    }

    @Override
    public CompletionStage<Registration> holdCommits(TenantId tenant, String name) {
        return groups.holdCommits(tenant, name);
    }

    @Override
    public CompletionStage<Void> moveGroup(TenantId tenant, String name, List<Position> positions) {
        return groups.moveGroup(tenant, name, positions);
    }

    @Override
    public CompletionStage<Void> createGroup(
            TenantId tenant, String name, List<Position> positions) {
        return groups.createGroup(tenant, name, positions);
    }

    @Override
    public CompletionStage<Void> deletePositions(TenantId tenant, String name, String topic) {
        return groups.deletePositions(tenant, name, topic);
    }

    @Override
    public CompletionStage<Void> deleteGroup(TenantId tenant, String name) {
        return groups.deleteGroup(tenant, name);
    }

    @Override
    public Map<String, String> namesOf(Topic topic) {
        String name = services.names().rocketMqName(topic.name());
        return name == null ? Map.of() : Map.of("topic", name);
    }

    @Override
    public boolean ready() {
        return services.offsets().loaded();
    }

    @Override
    public void drain(long timeoutNanos) {
        remoting.pop().beginStop();
        connections.forEach(RemotingConnection::drain);
        long deadline = services.clock().nanoTime() + timeoutNanos;
        grpc.drain(timeoutNanos);
        connections.awaitClosed(services.clock(), deadline);
        services.offsets().write();
    }

    @Override
    public void close() {
        parts.close();
    }
}
