// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.node.ClusterPeers;
import io.mortise.kernel.node.RestoreMark;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Messages;
import io.mortise.spi.broker.MetadataQuorum;
import io.mortise.spi.broker.Quotas;
import io.mortise.spi.broker.Sessions;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The {@link Broker} that plugins see. */
final class NodeBroker implements Broker {
    private final String clusterId;
    private final int nodeId;
    private final Metadata metadata;
    private final ProducerIds producerIds;
    private final Topics topics;
    private final Sessions sessions;
    private final Consumer<TenantId> tenantDeletion;
    private final Messages messages;
    private final HeldMessages held;
    private final Security security;
    private final Listeners listeners;
    private final LogDirectories directories;
    private final Tracing tracing;
    private final MemoryBudget memory;
    private final Quotas quotas;
    private final @Nullable ClusterPeers cluster;
    private final ReplicaSet single;

    /** Cached, and replaced when the listeners' endpoints change. */
    private volatile Node self;

    NodeBroker(
            String clusterId,
            int nodeId,
            Metadata metadata,
            Topics topics,
            Sessions sessions,
            Consumer<TenantId> tenantDeletion,
            Messages messages,
            HeldMessages held,
            Security security,
            Listeners listeners,
            LogDirectories directories,
            Tracing tracing,
            MemoryBudget memory,
            Quotas quotas,
            @Nullable ClusterPeers cluster) {
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        this.metadata = metadata;
        this.producerIds = new ProducerIds(metadata);
        this.topics = topics;
        this.sessions = sessions;
        this.tenantDeletion = tenantDeletion;
        this.messages = messages;
        this.held = held;
        this.security = security;
        this.listeners = listeners;
        this.directories = directories;
        this.tracing = tracing;
        this.memory = memory;
        this.quotas = quotas;
        this.cluster = cluster;
        this.single = new ReplicaSet(List.of(nodeId), List.of(nodeId));
        this.self = new Node(nodeId, List.of());
        producerIds.refillReserve();
    }

    @Override
    public Topics topics() {
        return topics;
    }

    @Override
    public Sessions sessions() {
        return sessions;
    }

    @Override
    public Messages messages() {
        return messages;
    }

    @Override
    public HeldMessages heldMessages() {
        return held;
    }

    @Override
    public Security security() {
        return security;
    }

    @Override
    public Tracing tracing() {
        return tracing;
    }

    @Override
    public MemoryBudget memory() {
        return memory;
    }

    @Override
    public Quotas quotas() {
        return quotas;
    }

    @Override
    public String clusterId() {
        return clusterId;
    }

    @Override
    public Node self() {
        Node known = self;
        List<Endpoint> now = listeners.endpoints();
        if (!known.endpoints().equals(now)) {
            known = new Node(nodeId, now);
            self = known;
        }
        return known;
    }

    @Override
    public List<Node> nodes() {
        if (cluster == null) {
            return List.of(self());
        }
        return Stream.concat(Stream.of(self()), cluster.otherNodes().stream())
                .sorted(Comparator.comparingInt(Node::id))
                .toList();
    }

    @Override
    public List<Node> brokerNodes() {
        return cluster == null ? List.of() : cluster.brokerNodes();
    }

    @Override
    public int featureLevel() {
        return metadata.featureLevel().number();
    }

    @Override
    public ReplicaSet replicas() {
        return cluster == null ? single : cluster.replicas();
    }

    @Override
    public List<Member> otherMembers() {
        return cluster == null ? List.of() : cluster.otherMembers();
    }

    @Override
    public String protocolOf(String listener) {
        return listeners.protocolOf(listener);
    }

    @Override
    public MetadataQuorum metadataQuorum() {
        return cluster == null ? metadata.quorum(nodeId) : cluster.quorum();
    }

    @Override
    public List<LogDirectory> logDirectories() {
        return directories.all();
    }

    @Override
    public Loss lastLoss() {
        return RestoreMark.lastLoss(metadata.image());
    }

    @Override
    public CompletionStage<ProducerIdBlock> allocateProducerIds() {
        return producerIds.allocate();
    }

    @Override
    public void deleteTenantState(TenantId tenant) {
        tenantDeletion.accept(tenant);
    }
}
