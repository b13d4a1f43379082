// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.protocol.ProtocolExchanges;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Lists exchanges, bindings and policies for the broker's administration API. Thread-safe. */
public final class AdministeredExchanges implements ProtocolExchanges {
    private static final String DEFAULT_EXCHANGE_NAME = "amq.default";

    private final VirtualHosts hosts;

    public AdministeredExchanges(VirtualHosts hosts) {
        this.hosts = hosts;
    }

    @Override
    public Collection<TenantId> declaredTenants() {
        return hosts.declared();
    }

    @Override
    public Stream<ExchangeInfo> exchanges(TenantId tenant) {
        VirtualHost host = hosts.find(tenant);
        return host == null
                ? Stream.empty()
                : Stream.concat(
                                Stream.of(VirtualHost.DEFAULT_EXCHANGE),
                                host.table().exchanges().stream())
                        .map(it -> describe(host, it));
    }

    private static ExchangeInfo describe(VirtualHost host, Exchange exchange) {
        boolean isDefault = exchange.name().equals(Exchange.DEFAULT);
        Policy policy = isDefault ? null : host.policies().ofExchange(exchange.name()).policy();
        return new ExchangeInfo(
                isDefault ? DEFAULT_EXCHANGE_NAME : exchange.name(),
                exchange.type().wireName(),
                exchange.durable(),
                exchange.autoDelete(),
                exchange.internal(),
                texts(exchange.arguments()),
                policy == null ? null : policy.name());
    }

    @Override
    public Stream<BindingInfo> bindings(TenantId tenant) {
        VirtualHost host = hosts.find(tenant);
        return host == null
                ? Stream.empty()
                : host.table().bindings().stream()
                        .map(
                                it ->
                                        new BindingInfo(
                                                it.source(),
                                                it.destination(),
                                                it.toQueue(),
                                                it.routingKey(),
                                                texts(it.arguments())));
    }

    @Override
    public Stream<PolicyInfo> policies(TenantId tenant) {
        VirtualHost host = hosts.find(tenant);
        return host == null
                ? Stream.empty()
                : Stream.of(Policies.Kind.values())
                        .flatMap(
                                kind ->
                                        host.policies().list(kind).stream()
                                                .map(it -> describe(kind, it)));
    }

    @Override
    public @Nullable TopicSpec exchangeTopic(TenantId tenant, String topic) {
        VirtualHost host = topic.startsWith("amq.") ? hosts.find(tenant) : null;
        if (host == null || host.queues().isEmpty()) {
            return null;
        }
        boolean ofExchange =
                topic.equals(Addresses.DEFAULT_TOPIC)
                        || host.table().exchanges().stream()
                                .map(Addresses::topic)
                                .anyMatch(topic::equals);
        return ofExchange ? BoundFilters.topicSpec(tenant, topic) : null;
    }

    private static PolicyInfo describe(Policies.Kind kind, Policy policy) {
        Map<String, String> definition = new HashMap<>();
        policy.definition().forEach((key, value) -> definition.put(key, value.toString()));
        return new PolicyInfo(
                policy.name(),
                kind == Policies.Kind.OPERATOR_POLICY,
                policy.pattern(),
                policy.target().wireName(),
                policy.priority(),
                definition);
    }

    private static Map<String, String> texts(FieldTable arguments) {
        Map<String, String> texts = new HashMap<>();
        arguments.values().forEach((name, value) -> texts.put(name, String.valueOf(value.value())));
        return texts;
    }
}
