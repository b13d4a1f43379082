// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.kernel.listener.ListenerSettings.WebSocket;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.List;
import java.util.Locale;

/**
 * Which web pages may open a WebSocket. A browser lets every page connect to every host, localhost
 * included, and only tells the server the page's origin (RFC 6455, section 10.2).
 */
final class Origins {
    private Origins() {}

    /**
     * @param origin the header; null from a client that is no browser
     * @param host the header
     */
    static boolean allow(WebSocket settings, @Nullable String origin, @Nullable String host) {
        if (origin == null) {
            return true;
        }
        String page = withoutUsualPort(origin.toLowerCase(Locale.ROOT));
        int scheme = page.indexOf("://");
        String authority = scheme < 0 ? "" : page.substring(scheme + 3);
        // That a page has our Host proves nothing: its DNS name may have been rebound to this
        // machine. So it must run here, or have to log in.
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
     * Asks no DNS.
     *
     * @param authority a name or an address, with or without a port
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
