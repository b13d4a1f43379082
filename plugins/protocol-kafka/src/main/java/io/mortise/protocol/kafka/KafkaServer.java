// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka;

import io.mortise.connections.StartedParts;
import io.mortise.protocol.kafka.coordinator.GroupChanges;
import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.GroupListing;
import io.mortise.protocol.kafka.coordinator.GroupSettings;
import io.mortise.protocol.kafka.coordinator.TransactionCoordinators;
import io.mortise.protocol.kafka.coordinator.TransactionSettings;
import io.mortise.protocol.kafka.handler.Handlers;
import io.mortise.protocol.kafka.handler.ProduceGuard;
import io.mortise.protocol.kafka.handler.SecurityHandlers;
import io.mortise.protocol.kafka.session.ApiTable;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.protocol.AppendGuard;
import io.mortise.spi.protocol.AppendStream;
import io.mortise.spi.protocol.ConsumerGroupHolds;
import io.mortise.spi.protocol.ConsumerGroupImports;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.ProtocolTransactions;
import io.mortise.spi.protocol.TenantRestrictions;
import io.mortise.spi.protocol.TenantSettings;
import io.mortise.spi.protocol.TopicNaming;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The running Kafka plugin, which owns the listener, the connections and the coordinators. */
final class KafkaServer
        implements Protocol,
                AppendGuard,
                ConsumerGroupHolds,
                ConsumerGroupImports,
                ProtocolTransactions,
                TopicNaming,
                TenantSettings,
                TenantRestrictions {

    private final GroupCoordinators groups;
    private final TransactionCoordinators transactions;
    private final GroupListing listing;
    private final GroupChanges changes;

    private final StartedParts parts = new StartedParts();
    private final KafkaListener listener;
    private final ProduceGuard guard;

    KafkaServer(ProtocolContext context) {

        PluginConfig config = context.config();

        TransactionSettings transactionSettings = TransactionSettings.of(config);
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
            this.listener =
                    new KafkaListener(
                            context,
                            (services, sessions, quotas) -> {
                                ApiTable apis =
                                        Handlers.table(
                                                services,
                                                sessions,
                                                groups,
                                                transactions,
                                                context.audit());
                                SecurityHandlers.add(apis, context, quotas);
                                return apis;
                            });
            parts.add(listener::close);
            this.guard =
                    new ProduceGuard(context.broker().security(), transactions, listener.traffic());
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

    @Override
    public CompletionStage<Collection<String>> groupNames(TenantId tenant) {
        return listing.groupNames(tenant);
    }

    @Override
    public CompletionStage<Group> group(TenantId tenant, String name) {
        return listing.group(tenant, name).thenApply(it -> listener.starts().addTo(tenant, it));
    }

    @Override
    public CompletionStage<Registration> holdCommits(TenantId tenant, String name) {
        return changes.holdCommits(tenant, name);
    }

    @Override
    public CompletionStage<Void> moveGroup(TenantId tenant, String name, List<Position> positions) {
        return changes.move(tenant, name, positions);
    }

    @Override
    public CompletionStage<Void> createGroup(
            TenantId tenant, String name, List<Position> positions) {
        return changes.create(tenant, name, positions);
    }

    @Override
    public CompletionStage<Void> deletePositions(TenantId tenant, String name, String topic) {
        return changes.deletePositions(tenant, name, topic);
    }

    @Override
    public CompletionStage<Void> deleteGroup(TenantId tenant, String name) {
        return changes.delete(tenant, name);
    }

    @Override
    public CompletionStage<Void> importOffsets(
            TenantId tenant, String group, List<Import> offsets) {
        return changes.importOffsets(tenant, group, offsets);
    }

    @Override
    public CompletionStage<List<ExportedGroup>> exportOffsets(
            TenantId tenant, Set<String> topics, boolean stable) {
        return changes.exportOffsets(tenant, topics, stable);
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
    public List<String> restrictions(TenantId tenant) {
        return listener.quotas().all().keySet().stream().anyMatch(it -> it.tenant().equals(tenant))
                ? List.of("Kafka's client quotas")
                : List.of();
    }

    @Override
    public void removeSettings(TenantId tenant) {
        listener.quotas().removeAll(tenant);
        groups.configs().removeAll(tenant);
        transactions.remove(tenant);
    }

    @Override
    public CompletionStage<? extends AppendGuard.Permit> enter(AppendStream.Append append) {
        return guard.enter(append);
    }

    @Override
    public boolean ready() {
        return groups.ready();
    }

    @Override
    public void drain(long timeoutNanos) {
        listener.drain(timeoutNanos);
    }

    @Override
    public void close() {
        parts.close();
    }
}
