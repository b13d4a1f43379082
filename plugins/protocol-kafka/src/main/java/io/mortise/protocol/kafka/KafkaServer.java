// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka;

import io.mortise.connections.ConnectionSet;
import io.mortise.connections.StartedParts;
import io.mortise.protocol.kafka.codec.FrameDecoder;
import io.mortise.protocol.kafka.coordinator.GroupChanges;
import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.GroupListing;
import io.mortise.protocol.kafka.coordinator.GroupSettings;
import io.mortise.protocol.kafka.coordinator.TransactionCoordinators;
import io.mortise.protocol.kafka.coordinator.TransactionSettings;
import io.mortise.protocol.kafka.handler.FetchSessions;
import io.mortise.protocol.kafka.handler.Handlers;
import io.mortise.protocol.kafka.handler.SecurityHandlers;
import io.mortise.protocol.kafka.handler.Services;
import io.mortise.protocol.kafka.quota.ClientQuotas;
import io.mortise.protocol.kafka.session.ApiTable;
import io.mortise.protocol.kafka.session.Identity;
import io.mortise.protocol.kafka.session.KafkaConnection;
import io.mortise.protocol.kafka.session.LoginRules;
import io.mortise.protocol.kafka.session.Traffic;
import io.mortise.protocol.kafka.session.WarmUp;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.ConsumerGroupChanges;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.ProtocolTransactions;
import io.mortise.spi.protocol.TopicNaming;
import io.mortise.spi.security.Principal;
import io.netty.channel.ChannelOption;
import io.netty.handler.timeout.IdleStateHandler;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** The running Kafka plugin, which owns the listener, the connections and the coordinators. */
final class KafkaServer
        implements Protocol, ConsumerGroupChanges, ProtocolTransactions, TopicNaming {
    private static final int DEFAULT_PORT = 9092;
    private static final int FIRST_FRAME_TIMEOUT_SECONDS = 10;

    private final ProtocolContext context;
    private final WarmUp warmUp;
    private final int maxRequestBytes;
    private final long maxIdleMillis;
    private final int sendBufferBytes;
    private final GroupCoordinators groups;
    private final TransactionCoordinators transactions;
    private final GroupListing listing;
    private final GroupChanges changes;
    private final LoginRules logins;
    private final ClientQuotas quotas;
    private final ApiTable apis;
    private final Traffic traffic;
    private final ConnectionSet<KafkaConnection> connections = new ConnectionSet<>();
    private final StartedParts parts = new StartedParts();
    private final Registration listener;

    KafkaServer(ProtocolContext context) {
        this.context = context;
        PluginConfig config = context.config();
        this.maxRequestBytes = Math.toIntExact(config.integer("request.max.bytes"));
        TransactionSettings transactionSettings = TransactionSettings.of(config);
        this.logins = new LoginRules(context);
        this.warmUp = new WarmUp(context.scheduler());
        this.maxIdleMillis = config.integer("connections.max.idle.ms");
        this.sendBufferBytes = Math.toIntExact(config.integer("socket.send.buffer.bytes"));
        Services services =
                new Services(
                        context.broker(),
                        context.scheduler(),
                        context.clock(),
                        new Services.Settings(config.flag("auto.create.topics"), config));
        try {
            this.groups =
                    new GroupCoordinators(
                            context,
                            new GroupSettings(
                                    context.broker().self().id(),
                                    groupConfigs(config),
                                    Math.toIntExact(config.integer("groups.partitions"))));
            parts.add(groups::close);
            this.transactions = new TransactionCoordinators(context, transactionSettings, groups);
            parts.add(transactions::close);
            this.listing = new GroupListing(groups);
            this.changes = new GroupChanges(groups, context.broker().topics());
            FetchSessions sessions =
                    new FetchSessions(
                            context,
                            Math.toIntExact(
                                    config.integer("max.incremental.fetch.session.cache.slots")));
            this.apis = Handlers.table(services, sessions, groups, transactions, context.audit());
            this.quotas = parts.add(new ClientQuotas(context.definitions(), context.clock()));
            SecurityHandlers.add(apis, context, quotas);
            this.traffic = Traffic.in(context.metrics());
            context.metrics()
                    .gauge("mortise_kafka_connections", "Open connections", connections::size);
            parts.add(context.broker().security().onRevoked(this::revoke));
            this.listener =
                    parts.add(
                            context.listen(
                                    new ListenerSpec(
                                            "kafka",
                                            DEFAULT_PORT,
                                            new KafkaDetector(),
                                            FIRST_FRAME_TIMEOUT_SECONDS),
                                    this::accept));
        } catch (
                RuntimeException
                        e) { // If startup fails, for example because the port is in use, stop the
            // coordinators so that
            // they write nothing more.
            parts.close();
            throw e;
        }
    }

    /**
     * Returns the settings for Kafka's group coordinator, which have the same names as in Kafka.
     */
    private static Map<String, String> groupConfigs(PluginConfig config) {
        Map<String, String> kafka = new HashMap<>(config.values());
        kafka.keySet().removeIf(key -> !key.startsWith("group.") && !key.startsWith("offsets."));
        return kafka;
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
                        traffic,
                        quotas,
                        context.clock(),
                        context.broker().memory());
        connections.add(accepted.channel(), connection);
        accepted.channel()
                .pipeline()
                .addLast(
                        new IdleStateHandler(0, 0, maxIdleMillis, TimeUnit.MILLISECONDS),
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
    public CompletionStage<Collection<String>> groupNames(TenantId tenant) {
        return listing.groupNames(tenant);
    }

    @Override
    public CompletionStage<Group> group(TenantId tenant, String name) {
        return listing.group(tenant, name);
    }

    @Override
    public CompletionStage<Void> moveGroup(TenantId tenant, String name, List<Position> positions) {
        return changes.move(tenant, name, positions);
    }

    @Override
    public CompletionStage<Void> deleteGroup(TenantId tenant, String name) {
        return changes.delete(tenant, name);
    }

    @Override
    public CompletionStage<Map<Long, Owner>> transactionOwners(TenantId tenant) {
        return transactions.owners(tenant);
    }

    @Override
    public Map<String, String> namesOf(Topic topic) {
        return Map.of("topic", topic.name());
    }

    @Override
    public boolean ready() {
        return groups.ready();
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
