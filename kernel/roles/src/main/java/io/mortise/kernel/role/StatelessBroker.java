// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.role;

import io.mortise.kernel.cluster.ActiveNodeLink;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.node.RestoreMark;
import io.mortise.kernel.session.BorrowedSessions;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Broker.Node;
import io.mortise.spi.broker.Broker.ProducerIdBlock;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Messages;
import io.mortise.spi.broker.MetadataQuorum;
import io.mortise.spi.broker.Quotas;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.security.Security;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** The {@link Broker} that plugins see on a broker node. */
record StatelessBroker(
        ActiveNodeLink link,
        Listeners listeners,
        Topics topics,
        BorrowedSessions sessions,
        Security security,
        Tracing tracing,
        MemoryBudget memory,
        Quotas quotas)
        implements Broker {
    static RefusedException unsupported(String service) {
        return new RefusedException(Reason.UNSUPPORTED, "a broker node has no " + service);
    }

    @Override
    public Messages messages() {
        return sessions.messages();
    }

    @Override
    public String clusterId() {
        return link.metadata().image().clusterId();
    }

    @Override
    public Node self() {
        ActiveNodeLink.Active active = link.active();
        return new Node(
                active == null ? Integer.MAX_VALUE : active.answer().id(), listeners.endpoints());
    }

    @Override
    public List<Node> nodes() {
        return List.of(self());
    }

    @Override
    public int featureLevel() {
        return link.metadata().featureLevel().number();
    }

    @Override
    public String protocolOf(String listener) {
        return listeners.protocolOf(listener);
    }

    @Override
    public Loss lastLoss() {
        return RestoreMark.lastLoss(link.metadata().image());
    }

    @Override
    public CompletionStage<ProducerIdBlock> allocateProducerIds() {
        return link.metadata().allocateProducerIds();
    }

    @Override
    public HeldMessages heldMessages() {
        throw unsupported("held messages");
    }

    @Override
    public List<Node> brokerNodes() {
        throw unsupported("list of the other broker nodes");
    }

    @Override
    public List<Member> otherMembers() {
        throw unsupported("state of the members");
    }

    @Override
    public ReplicaSet replicas() {
        throw unsupported("state of the replicas");
    }

    @Override
    public MetadataQuorum metadataQuorum() {
        throw unsupported("state of the quorum");
    }

    @Override
    public List<LogDirectory> logDirectories() {
        return List.of();
    }

    @Override
    public void deleteTenantState(TenantId tenant) {
        throw unsupported("state of tenants");
    }
}
