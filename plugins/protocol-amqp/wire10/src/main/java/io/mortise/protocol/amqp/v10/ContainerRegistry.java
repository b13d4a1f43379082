// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/** The container ids of the open connections, which are the client ids of JMS. Thread-safe. */
public final class ContainerRegistry {
    private static final int SOLE = -1;

    /** The number of connections of each container, or {@link #SOLE}. */
    private final Map<Key, Integer> connections = new HashMap<>();

    private record Key(TenantId tenant, String containerId) {}

    /**
     * Registers a connection until the result is closed.
     *
     * @param sole whether it must be the container's only connection
     * @return null if this or an existing connection of the container must be the only one
     */
    synchronized @Nullable Registration add(TenantId tenant, String containerId, boolean sole) {
        var key = new Key(tenant, containerId);
        int count = connections.getOrDefault(key, 0);
        if (count == SOLE || (sole && count > 0)) {
            return null;
        }
        connections.put(key, sole ? SOLE : count + 1);
        return () -> remove(key);
    }

    private synchronized void remove(Key key) {
        connections.computeIfPresent(key, (_, count) -> count > 1 ? count - 1 : null);
    }
}
