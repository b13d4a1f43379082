// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.client;

import io.mortise.spi.TenantId;

/**
 * Keeps matching clients from connecting.
 *
 * @param by the user who added the ban; empty if the client was flapping
 * @param expiresMillis the end in epoch milliseconds, or {@link #NEVER}
 */
public record Ban(Target target, String reason, String by, long createdMillis, long expiresMillis) {
    /** The expiry of a permanent ban. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The maximum number of characters of a target's value, and of a reason. */
    public static final int MAX_TEXT_LENGTH = 512;

    /** The property by which a ban selects clients. */
    public enum Type {
        CLIENT,
        USER,
        ADDRESS
    }

    /**
     * The clients that a ban selects. Addresses are checked before the tenant is known, so a ban of
     * an address applies to all tenants and is stored in the default one.
     *
     * @param value a client id, a user name, or an address or network, which is made canonical
     */
    public record Target(TenantId tenant, Type type, String value) {
        /**
         * @throws IllegalArgumentException if an address is invalid
         */
        public Target {
            if (type == Type.ADDRESS) {
                tenant = TenantId.DEFAULT;
                value = Network.parse(value).toString();
            }
        }
    }

    boolean appliesAt(long nowMillis) {
        return nowMillis < expiresMillis;
    }
}
