// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

/**
 * What a route needs. It is judged before the handler runs, and every route has to name one, so
 * that none is open by oversight.
 *
 * @param operation null if the handler judges
 * @param name of the resource; null: what {@code {name}} stands for in the path
 */
public record Right(@Nullable Operation operation, ResourceType type, @Nullable String name) {
    /** The handler judges each thing that the request concerns, if it concerns any. */
    static final Right JUDGED_BY_HANDLER = new Right(null, ResourceType.CLUSTER, null);

    /** To do this to what the path names. */
    static Right to(Operation operation, ResourceType type) {
        return new Right(operation, type, null);
    }

    /** To do this to the broker as a whole. */
    static Right toBroker(Operation operation) {
        return new Right(operation, ResourceType.CLUSTER, CallerRights.BROKER);
    }

    /** To close clients and delete their sessions. */
    static Right toEndClients() {
        return new Right(Operation.DELETE, ResourceType.CLUSTER, "clients");
    }

    void check(AdminCall call) {
        if (operation != null) {
            call.require(operation, type, name == null ? call.variable("name") : name);
        }
    }
}
