// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;

import java.util.Locale;

/**
 * Who asks, and what the rules let them do. Any thread.
 *
 * @param host the peer's address, as rules name it
 */
public record Caller(Security security, Principal principal, String host) {
    /** The name of the only cluster resource, in every protocol. */
    private static final String CLUSTER = "kafka-cluster";

    public TenantId tenant() {
        return principal.tenant();
    }

    public boolean may(Operation operation, ResourceType type, String name) {
        return security.allowed(principal, host, operation, type, name);
    }

    /**
     * Whether it may know of a topic or group: that follows from using it, unless a rule denies it.
     */
    public boolean sees(ResourceType type, String name) {
        return may(Operation.DESCRIBE, type, name);
    }

    public boolean mayOnCluster(Operation operation) {
        return may(operation, ResourceType.CLUSTER, CLUSTER);
    }

    /**
     * @throws RefusedException NOT_AUTHORIZED, which the operator's log is told of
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

    /** As {@link #require}. */
    public void requireOnCluster(Operation operation) {
        require(operation, ResourceType.CLUSTER, CLUSTER);
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
