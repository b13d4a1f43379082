// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import io.mortise.spi.TenantId;

/**
 * The identity on whose behalf a connection acts.
 *
 * @param tenant the tenant that contains the principal's topics
 * @param name the user name, which access rules write as {@code User:name}
 * @param anonymous true if no credential was presented
 */
public record Principal(TenantId tenant, String name, boolean anonymous) {
    /** The principal of a client that presented no credential. It has the same name as in Kafka. */
    public static final Principal ANONYMOUS = new Principal(TenantId.DEFAULT, "ANONYMOUS", true);

    private static final String BROKER = "BROKER";

    /**
     * Returns the principal of the broker itself, which is allowed to do everything. Use it for
     * work that a plugin does on behalf of no client, such as forwarding messages that it accepted
     * from an authorized publisher.
     */
    public static Principal ofBroker(TenantId tenant) {
        return new Principal(tenant, BROKER, true);
    }

    /**
     * Returns true if this is a principal from {@link #ofBroker}. This is false for every user,
     * regardless of the user's name.
     */
    public boolean isBroker() {
        return anonymous && name.equals(BROKER);
    }
}
