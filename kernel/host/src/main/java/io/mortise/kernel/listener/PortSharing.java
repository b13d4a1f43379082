// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;

/** Checks whether two listeners with the same port number need the same socket and can share it. */
public final class PortSharing {
    private PortSharing() {}

    /** Returns true if the listeners have an address in common. May block to resolve names. */
    public static boolean overlap(ListenerSettings one, ListenerSettings other) {
        for (String mine : one.addresses()) {
            for (String theirs : other.addresses()) {
                if (overlap(mine, theirs)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean overlap(String one, String other) {
        try {
            InetAddress mine = InetAddress.getByName(one);
            InetAddress theirs = InetAddress.getByName(other);
            return mine.equals(theirs) || mine.isAnyLocalAddress() || theirs.isAnyLocalAddress();
        } catch (UnknownHostException unknown) {
            return false; // The bind will report the unknown host.
        }
    }

    /**
     * Checks that listener {@code name} can share the port of listener {@code owner}.
     *
     * @param alike true if their protocols cannot be distinguished by a client's first bytes
     * @throws RefusedException if the port cannot be shared
     */
    public static void check(
            int port,
            String name,
            ListenerSettings wanted,
            String owner,
            ListenerSettings owned,
            boolean alike) {
        if (alike) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "listener '%s': port %d is that of listener '%s', and their clients begin alike, so the protocols cannot be distinguished: change listeners.%s.port in mortise.yaml"
                            .formatted(name, port, owner, name));
        }
        boolean sameTls =
                wanted.requiresClientCertificate() || owned.requiresClientCertificate()
                        ? Objects.equals(wanted.tls(), owned.tls())
                        : (wanted.tls() == null) == (owned.tls() == null);
        if (!sameTls
                || !wanted.addresses().equals(owned.addresses())
                || !from(wanted.proxies()).equals(from(owned.proxies()))) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "listener '%s' shares port %d, so listeners.%s.bind, .tls and .proxyProtocol must be those of listener '%s'"
                            .formatted(name, port, name, owner));
        }
    }

    private static List<String> from(ListenerSettings.@Nullable Proxies proxies) {
        return proxies == null ? List.of() : proxies.from();
    }
}
