// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.ListenerConfig;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Prevents unauthenticated access from other machines. A listener may bind to a non-loopback
 * address only if a user exists and anonymous access is off.
 */
public final class ListenerGuard {
    private ListenerGuard() {}

    /**
     * Checks a listener's bind addresses. May block to resolve host names.
     *
     * @param users whether at least one user exists
     * @return null if they are allowed, or a refusal that names the line to change
     */
    public static @Nullable Refusal check(
            BrokerConfig config, ListenerConfig listener, boolean users) {
        if (!listener.enabled()) {
            return null;
        }
        for (String address : listener.bind()) {
            Refusal refusal = check(config, listener, address, users);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    /** Returns true if a listener logs in the users that its clients' certificates name. */
    public static boolean hasCertificateLogins(BrokerConfig config) {
        return !certificateTenants(config).isEmpty();
    }

    /** Returns the tenants whose users the listeners log in by certificate. */
    public static Set<TenantId> certificateTenants(BrokerConfig config) {
        Set<TenantId> tenants = new LinkedHashSet<>();
        for (ListenerConfig listener : config.listeners().values()) {
            ListenerConfig.Tls tls = listener.tls();
            if (listener.enabled() && tls != null && tls.login() != null) {
                tenants.add(tls.login().tenant());
            }
        }
        return tenants;
    }

    private static @Nullable Refusal check(
            BrokerConfig config, ListenerConfig listener, String address, boolean users) {
        try {
            if (InetAddress.getByName(address).isLoopbackAddress()) {
                return null;
            }
        } catch (UnknownHostException e) {
            return refused(
                    listener,
                    address,
                    "is neither a valid IP address nor a host name that resolves");
        }
        if (config.anonymous()) {
            return refused(
                    listener,
                    address,
                    "can be reached from other machines, while clients without credentials are let"
                            + " in: set 'security.anonymous: false' ("
                            + config.anonymousWhere()
                            + "), or bind to 127.0.0.1 and ::1");
        }
        return users
                ? null
                : refused(
                        listener,
                        address,
                        "can be reached from other machines, while there is no user: start with"
                                + " 'bind: [127.0.0.1, \"::1\"]' and add one (or name it in"
                                + " conf/users.yaml)");
    }

    private static Refusal refused(ListenerConfig listener, String address, String why) {
        return new Refusal(
                Reason.INVALID_CONFIG,
                listener.where()
                        + ": listener '"
                        + listener.name()
                        + "' on "
                        + address
                        + " "
                        + why);
    }
}
