// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The shorthand resource {@code all} in a rule, which expands to one rule per resource type. */
public final class ClientResources {
    private static final String ALL = "all";

    /** The prefix of the cluster resources for those of RabbitMQ's tags that open no API. */
    public static final String OTHER_TAGS = "management.tag.";

    /** The resource types that clients use, and to which {@code all} expands. */
    public static final List<ResourceType> TYPES =
            List.of(
                    ResourceType.TOPIC,
                    ResourceType.GROUP,
                    ResourceType.TRANSACTION,
                    ResourceType.QUEUE,
                    ResourceType.EXCHANGE,
                    ResourceType.CLUSTER);

    private ClientResources() {}

    /**
     * Returns the types for which {@code all} stands in a rule. A topic or a queue can have the
     * name of an administrative resource, so an allowing rule with that name omits the cluster.
     */
    public static List<ResourceType> typesFor(Effect effect, String pattern) {
        return effect == Effect.ALLOW && isAdministrative(Operation.ALL, pattern)
                ? TYPES.stream().filter(it -> it != ResourceType.CLUSTER).toList()
                : TYPES;
    }

    /**
     * Returns true if an operation on a cluster resource administers the broker, so that {@code
     * all} does not allow it. That is any use of RabbitMQ's tags or the audit log, and any change
     * of the broker or its clients through the HTTP API.
     */
    public static boolean isAdministrative(Operation operation, String name) {
        return name.equals("management")
                || name.equals("audit")
                || name.startsWith(OTHER_TAGS)
                || (operation != Operation.DESCRIBE
                        && (name.equals("broker") || name.equals("clients")));
    }

    /** Returns true if the resource is {@code all}, ignoring case. */
    public static boolean isAll(@Nullable String resource) {
        return ALL.equalsIgnoreCase(resource);
    }
}
