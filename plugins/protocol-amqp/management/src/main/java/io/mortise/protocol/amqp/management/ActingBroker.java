// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.broker.Messages;
import io.mortise.spi.broker.Quotas;
import io.mortise.spi.broker.Sessions;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/** A view of the broker for one {@link InProcessClient} whose user is already authenticated. */
record ActingBroker(Broker broker, Principal principal) implements Broker, Security, Quotas {
    @Override
    public Quotas quotas() {
        return this;
    }

    /** Does not count the client, which lasts for one HTTP request. */
    @Override
    public ClientQuota connect(TenantId tenant) {
        return attach(tenant);
    }

    @Override
    public ClientQuota attach(TenantId tenant) {
        return broker.quotas().attach(tenant);
    }

    @Override
    public Security security() {
        return this;
    }

    @Override
    public void authenticate(
            Credentials credentials, Executor executor, AuthenticationCallback callback) {
        Admission known = new Admission(principal, Admission.UNLIMITED);
        executor.execute(() -> callback.completed(known, null));
    }

    @Override
    public boolean allowed(
            Principal who, String host, Operation operation, ResourceType type, String name) {
        return broker.security().allowed(who, host, operation, type, name);
    }

    @Override
    public @Nullable Predicate<String> denials(
            Principal who,
            String host,
            Operation operation,
            ResourceType type,
            Predicate<AccessRule> counted) {
        return broker.security().denials(who, host, operation, type, counted);
    }

    @Override
    public boolean granted(
            Principal who,
            String host,
            Operation operation,
            ResourceType type,
            String name,
            Predicate<AccessRule> counted) {
        return broker.security().granted(who, host, operation, type, name, counted);
    }

    @Override
    public long version() {
        return broker.security().version();
    }

    @Override
    public Registration onRevoked(RevocationListener listener) {
        return broker.security().onRevoked(listener);
    }

    @Override
    public MemoryBudget memory() {
        return broker.memory();
    }

    @Override
    public Topics topics() {
        return broker.topics();
    }

    @Override
    public Sessions sessions() {
        return broker.sessions();
    }

    @Override
    public Messages messages() {
        return broker.messages();
    }

    @Override
    public String clusterId() {
        return broker.clusterId();
    }

    @Override
    public Node self() {
        return broker.self();
    }

    @Override
    public List<Node> nodes() {
        return broker.nodes();
    }

    @Override
    public List<Member> otherMembers() {
        return broker.otherMembers();
    }

    @Override
    public ReplicaSet replicas() {
        return broker.replicas();
    }

    @Override
    public CompletionStage<ProducerIdBlock> allocateProducerIds() {
        return broker.allocateProducerIds();
    }

    @Override
    public List<LogDirectory> logDirectories() {
        return broker.logDirectories();
    }
}
