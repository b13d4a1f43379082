// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.protocol.TrafficMeter;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.function.Predicate;

/**
 * The authenticated sender of a request, with its authorization checks. Thread-safe.
 *
 * @param host the peer's address, in the form that ACL rules use
 * @param quota the quota to which the caller's messages are charged
 */
public record Caller(
        Security security,
        Principal principal,
        String host,
        ClientQuota quota,
        TrafficMeter meter) {
    /** The name of the only cluster resource, in every protocol. */
    private static final String CLUSTER = "kafka-cluster";

    public TenantId tenant() {
        return principal.tenant();
    }

    /** Consumers read whole queues, so a denied part of a topic closes it to them. */
    public boolean may(Operation operation, ResourceType type, String name) {
        return security.allowed(principal, host, operation, type, name)
                && (operation != Operation.READ
                        || type != ResourceType.TOPIC
                        || deniedKeys(operation, name) == null);
    }

    /** Returns a test for the keys in a topic that are denied, or null if there are none. */
    public @Nullable Predicate<byte[]> deniedKeys(Operation operation, String topic) {
        return security.deniedKeys(principal, host, operation, topic);
    }

    /**
     * Returns true if the caller may describe a topic or group. Permission to use a resource
     * implies this, unless a rule denies it.
     */
    public boolean sees(ResourceType type, String name) {
        return may(Operation.DESCRIBE, type, name);
    }

    public boolean mayOnCluster(Operation operation) {
        return may(operation, ResourceType.CLUSTER, CLUSTER);
    }

    /**
     * Checks that the caller may perform an operation, and logs a denial.
     *
     * @throws RefusedException NOT_AUTHORIZED if the operation is denied
     */
    public void require(Operation operation, ResourceType type, String name) {
        if (!may(operation, type, name)) {
            security.refused(principal, host, operation, type, name);
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "user '%s' has no permission to %s %s '%s'"
                            .formatted(principal.name(), lower(operation), lower(type), name));
        }
    }

    /** Calls {@link #require} for the cluster resource. */
    public void requireOnCluster(Operation operation) {
        require(operation, ResourceType.CLUSTER, CLUSTER);
    }

    /**
     * Like {@link #requireOnCluster}, for the settings and statistics that all tenants share. Only
     * the rules of the default tenant can allow that.
     */
    public void requireOnBroker(Operation operation) {
        if (!tenant().equals(TenantId.DEFAULT)) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "the request concerns the whole broker, and needs a user of the tenant"
                            + " 'default'");
        }
        requireOnCluster(operation);
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
