// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.protocol;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics.TopicSpec;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Implemented by a {@link Protocol} that routes messages through exchanges, so that the
 * administration can list them. The caller checks the access rules. Methods may be called from any
 * thread and must not block. The streams have no defined order.
 */
@ConsumerType
public interface ProtocolExchanges {
    /**
     * Returns the tenants that were declared through the protocol, such as AMQP's virtual hosts.
     */
    Collection<TenantId> declaredTenants();

    /** Returns the exchanges of a tenant. */
    Stream<ExchangeInfo> exchanges(TenantId tenant);

    /** Returns the bindings of a tenant, without the implicit ones of the default exchange. */
    Stream<BindingInfo> bindings(TenantId tenant);

    /** Returns the policies of a tenant. */
    Stream<PolicyInfo> policies(TenantId tenant);

    /**
     * Returns the specification of a missing topic if it stores the messages of an exchange, or
     * null for any other topic. The kernel calls this before it creates a topic automatically.
     */
    @Nullable TopicSpec exchangeTopic(TenantId tenant, String topic);

    /**
     * An exchange.
     *
     * @param name the name that the access rules use; never empty
     * @param policy the name of the policy that applies, or null
     */
    record ExchangeInfo(
            String name,
            String type,
            boolean durable,
            boolean autoDelete,
            boolean internal,
            Map<String, String> arguments,
            @Nullable String policy) {
        public ExchangeInfo {
            arguments = Collections.unmodifiableMap(new TreeMap<>(arguments));
        }
    }

    /**
     * A binding from the exchange {@code source}.
     *
     * @param toQueue true if the destination is a queue, false if it is an exchange
     */
    record BindingInfo(
            String source,
            String destination,
            boolean toQueue,
            String routingKey,
            Map<String, String> arguments) {
        public BindingInfo {
            arguments = Collections.unmodifiableMap(new TreeMap<>(arguments));
        }
    }

    /**
     * Settings for all queues or exchanges whose names match a regular expression.
     *
     * @param operator true for an operator policy, which sets limits that users cannot raise
     */
    record PolicyInfo(
            String name,
            boolean operator,
            String pattern,
            String applyTo,
            long priority,
            Map<String, String> definition) {
        public PolicyInfo {
            definition = Collections.unmodifiableMap(new TreeMap<>(definition));
        }
    }
}
