// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Messages;
import io.mortise.spi.broker.MetadataQuorum;
import io.mortise.spi.broker.Sessions;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.security.Security;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** The {@link Broker} that plugins see: a cluster of one node. */
final class NodeBroker implements Broker {
    private final String clusterId;
    private final int nodeId;
    private final Metadata metadata;
    private final ProducerIds producerIds;
    private final Topics topics;
    private final Sessions sessions;
    private final Messages messages;
    private final HeldMessages held;
    private final Security security;
    private final Listeners listeners;
    private final LogDirectories directories;
    private final Tracing tracing;
    private final MemoryBudget memory;

    /** Cached, and replaced when the listeners' endpoints change. */
    private volatile List<Node> nodes;

    NodeBroker(
            String clusterId,
            int nodeId,
            Metadata metadata,
            Topics topics,
            Sessions sessions,
            Messages messages,
            HeldMessages held,
            Security security,
            Listeners listeners,
            LogDirectories directories,
            Tracing tracing,
            MemoryBudget memory) {
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        this.metadata = metadata;
        this.producerIds = new ProducerIds(metadata);
        this.topics = topics;
        this.sessions = sessions;
        this.messages = messages;
        this.held = held;
        this.security = security;
        this.listeners = listeners;
        this.directories = directories;
        this.tracing = tracing;
        this.memory = memory;
        this.nodes = List.of(new Node(nodeId, List.of()));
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
    public String clusterId() {
        return clusterId;
    }

    @Override
    public Node self() {
        return nodes().getFirst();
    }

    @Override
    public List<Node> nodes() {
        List<Node> known = nodes;
        List<Endpoint> now = listeners.endpoints();
        if (!known.getFirst().endpoints().equals(now)) {
            known = List.of(new Node(nodeId, now));
            nodes = known;
        }
        return known;
    }

    @Override
    public String protocolOf(String listener) {
        return listeners.protocolOf(listener);
    }

    @Override
    public MetadataQuorum metadataQuorum() {
        return metadata.quorum(nodeId);
    }

    @Override
    public List<LogDirectory> logDirectories() {
        return directories.all();
    }

    @Override
    public CompletionStage<ProducerIdBlock> allocateProducerIds() {
        return producerIds.allocate();
    }
}
