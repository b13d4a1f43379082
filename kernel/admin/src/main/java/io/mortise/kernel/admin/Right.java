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
 * @param inTenant true if the route stays within the request's tenant, so that the tenant's own
 *     rule on a CLUSTER resource is sufficient
 */
public record Right(
        @Nullable Operation operation, ResourceType type, @Nullable String name, boolean inTenant) {
    private static final String CLIENTS = "clients";

    /** Leaves it to the handler to check access to each resource that the request involves. */
    public static final Right CHECKED_BY_HANDLER = new Right(null, ResourceType.CLUSTER, null);

    public Right(@Nullable Operation operation, ResourceType type, @Nullable String name) {
        this(operation, type, name, false);
    }

    /** Requires the operation on the resource in the path. */
    public static Right to(Operation operation, ResourceType type) {
        return new Right(operation, type, null);
    }

    /** Requires the operation on the broker as a whole. */
    public static Right toBroker(Operation operation) {
        return new Right(operation, ResourceType.CLUSTER, CallerRights.BROKER);
    }

    /**
     * Requires the permission to see the clients, sessions and policies of the request's tenant.
     */
    public static Right toDescribeTenant() {
        return new Right(Operation.DESCRIBE, ResourceType.CLUSTER, CallerRights.BROKER, true);
    }

    /** Requires the permission to close clients and delete sessions in the request's tenant. */
    public static Right toEndClients() {
        return new Right(Operation.DELETE, ResourceType.CLUSTER, CLIENTS, true);
    }

    /**
     * Requires the permission to ban and trace clients. Both reach clients that have not logged in
     * to a tenant yet, so only the broker's operators have it.
     */
    static Right toSuperviseClients() {
        return new Right(Operation.DELETE, ResourceType.CLUSTER, CLIENTS);
    }

    public void check(AdminCall call) {
        if (operation == null) {
            return;
        }
        String resource = name == null ? call.variable("name") : name;
        if (inTenant) {
            call.rights().requireInTenant(call.tenant(), operation, resource);
        } else {
            call.require(operation, type, resource);
        }
    }
}
