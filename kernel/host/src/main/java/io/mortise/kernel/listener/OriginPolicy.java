// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.kernel.listener.ListenerSettings.WebSocket;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.List;
import java.util.Locale;

/**
 * Decides which web pages may open a WebSocket. Browsers let any page connect to any host,
 * including localhost, and only report the page's origin to the server (RFC 6455, section 10.2).
 */
final class OriginPolicy {
    private OriginPolicy() {}

    /**
     * Returns true if a request with these headers may open a WebSocket.
     *
     * @param origin the Origin header, or null if the client is not a browser
     * @param host the Host header, or null
     */
    static boolean allow(WebSocket settings, @Nullable String origin, @Nullable String host) {
        if (origin == null) {
            return true;
        }
        String page = withoutUsualPort(origin.toLowerCase(Locale.ROOT));
        int scheme = page.indexOf("://");
        String authority = scheme < 0 ? "" : page.substring(scheme + 3);
        // An origin that matches Host proves nothing, because of DNS rebinding. The page must
        // therefore come from this machine, or the broker must require a login.
        boolean harmless = !settings.anonymous() || isThisMachine(authority);
        List<String> named = settings.origins();
        if (named == null) {
            return harmless;
        }
        boolean own =
                host != null && withoutWebPort(host).equalsIgnoreCase(withoutWebPort(authority));
        return (own && harmless)
                || named.stream()
                        .anyMatch(it -> it.equals("*") || withoutUsualPort(it).equals(page));
    }

    /**
     * Returns true for localhost names and loopback addresses, without a DNS lookup.
     *
     * @param authority a host name or address, with an optional port
     */
    static boolean isThisMachine(String authority) {
        String host = authority.replaceFirst("^(\\[.*]|[^:]*):[0-9]+$", "$1");
        try {
            return host.equals("localhost")
                    || host.endsWith(".localhost")
                    || InetAddress.ofLiteral(host).isLoopbackAddress();
        } catch (IllegalArgumentException name) {
            return false;
        }
    }

    private static String withoutUsualPort(String origin) {
        return origin.replaceFirst("^(http://.*):80$|^(https://.*):443$", "$1$2");
    }

    private static String withoutWebPort(String authority) {
        return authority.replaceFirst(":(80|443)$", "");
    }
}
