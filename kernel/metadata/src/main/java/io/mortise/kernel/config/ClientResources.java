// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The shorthand resource {@code all} in a rule, which expands to one rule per resource type. */
public final class ClientResources {
    private static final String ALL = "all";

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

    /** Returns true if the resource is {@code all}, ignoring case. */
    public static boolean isAll(@Nullable String resource) {
        return ALL.equalsIgnoreCase(resource);
    }
}
