// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.stubs;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.MetadataQuorum;
import io.mortise.spi.broker.Quotas;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.runtime.MemoryBudget;

import java.util.List;

/** A base for a fake {@link Broker} of a single node without quotas, tracing or held messages. */
public interface BrokerStub extends Broker {
    @Override
    default HeldMessages heldMessages() {
        throw new RefusedException(
                Reason.UNSUPPORTED, "this broker does not support held messages");
    }

    @Override
    default MemoryBudget memory() {
        return MemoryBudget.UNLIMITED;
    }

    @Override
    default Tracing tracing() {
        return Tracing.NONE;
    }

    @Override
    default Quotas quotas() {
        return Quotas.NONE;
    }

    @Override
    default List<Node> brokerNodes() {
        return List.of();
    }

    @Override
    default int featureLevel() {
        return Integer.MAX_VALUE;
    }

    @Override
    default ReplicaSet replicas() {
        List<Integer> self = List.of(self().id());
        return new ReplicaSet(self, self);
    }

    @Override
    default List<Member> otherMembers() {
        return List.of();
    }

    @Override
    default String protocolOf(String listener) {
        return listener;
    }

    @Override
    default MetadataQuorum metadataQuorum() {
        return MetadataQuorum.alone(self().id(), -1);
    }

    @Override
    default List<LogDirectory> logDirectories() {
        return List.of();
    }

    @Override
    default void deleteTenantState(TenantId tenant) {}
}
