// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

/**
 * The permission that a route requires. It is checked before the handler runs. Every route must
 * declare one, so that no route is left unprotected by mistake.
 *
 * @param operation null if the handler checks access itself
 * @param name the resource name, or null to use the path variable {@code {name}}
 */
public record Right(@Nullable Operation operation, ResourceType type, @Nullable String name) {
    /** Leaves it to the handler to check access to each resource that the request involves. */
    static final Right CHECKED_BY_HANDLER = new Right(null, ResourceType.CLUSTER, null);

    /** Requires the operation on the resource in the path. */
    static Right to(Operation operation, ResourceType type) {
        return new Right(operation, type, null);
    }

    /** Requires the operation on the broker as a whole. */
    static Right toBroker(Operation operation) {
        return new Right(operation, ResourceType.CLUSTER, CallerRights.BROKER);
    }

    /** Requires the permission to close clients and delete their sessions. */
    static Right toEndClients() {
        return new Right(Operation.DELETE, ResourceType.CLUSTER, "clients");
    }

    void check(AdminCall call) {
        if (operation != null) {
            call.require(operation, type, name == null ? call.variable("name") : name);
        }
    }
}
