// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.connector;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;

import javax.net.ssl.SSLContext;

/**
 * Another schema registry with Confluent's API, and the login to it. An absent value is empty.
 *
 * @param url the base of the API, without a login
 * @param token a bearer token, in place of a user and a password
 * @param trustedCertificates for TLS, as PEM; by default those of the JDK
 * @since 1.5
 */
public record RemoteRegistry(
        String url, String user, String password, String token, String trustedCertificates) {
    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException with a message that repeats none of them
     */
    public RemoteRegistry {
        if (!isBase(url)) {
            throw new IllegalArgumentException(
                    "the registry needs one http or https URL, without a login or a query");
        } else if (user.isEmpty() != password.isEmpty() || (!user.isEmpty() && !token.isEmpty())) {
            throw new IllegalArgumentException(
                    "the login to the registry is either a user with a password, or a token");
        } else if (!token.matches("[!-~]*")) {
            throw new IllegalArgumentException(
                    "the registry's token must be printable ASCII without spaces");
        }
        List<SettingFault> faults =
                TrustedCertificates.faults(trust(trustedCertificates), url.startsWith("https:"));
        if (!faults.isEmpty()) {
            throw new IllegalArgumentException("the registry's CA " + faults.getFirst().message());
        }
    }

    private static boolean isBase(String url) {
        try {
            URI uri = new URI(url);
            return url.matches("https?://[^@?#,]+")
                    && uri.getHost() != null
                    && uri.getPort() < 1 << Short.SIZE;
        } catch (URISyntaxException _) {
            return false;
        }
    }

    private static Settings trust(String pem) {
        return new Settings(Map.of(TrustedCertificates.SETTING.name(), pem));
    }

    /** Returns a context that trusts only the given certificates, or null if there are none. */
    public @Nullable SSLContext sslContext() {
        return trustedCertificates.isEmpty()
                ? null
                : TrustedCertificates.context(trust(trustedCertificates));
    }

    /** Returns the host and port, without the path and the login. */
    @Override
    public String toString() {
        return URI.create(url).getAuthority();
    }
}
