// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.auth.jdbc.Query.Placeholder;
import io.mortise.spi.security.ClientOrigin;
import io.mortise.spi.security.Credentials;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** Derives the values of a query's placeholders from a login. */
final class LoginValues {
    // Servers close a connection that sends a large request, which would look like an outage.
    private static final int MAX_NAME_LENGTH = 1_024;
    private static final int MAX_PASSWORD_BYTES = 4_096;

    private LoginValues() {}

    /** Returns a value for each placeholder of the query, or null if the login must be refused. */
    static @Nullable Map<Placeholder, String> of(
            Query query, Credentials credentials, byte[] password, ClientOrigin origin) {
        String name = checked(requireNonNull(credentials.username()));
        if (name == null || password.length > MAX_PASSWORD_BYTES) {
            return null;
        }
        Map<Placeholder, String> values = new EnumMap<>(Placeholder.class);
        for (Placeholder placeholder : query.parameters()) {
            String value =
                    switch (placeholder) {
                        case USERNAME -> name;
                        case CLIENTID -> checked(credentials.clientId());
                        case PASSWORD -> decode(password);
                        case PEERHOST -> format(credentials.remote().getAddress());
                        case CERT_SUBJECT -> checked(subject(origin.certificate()));
                        case CERT_COMMON_NAME -> commonName(subject(origin.certificate()));
                    };
            if (value == null) {
                return null;
            }
            values.put(placeholder, value);
        }
        return values;
    }

    private static @Nullable String checked(String name) {
        return name.length() <= MAX_NAME_LENGTH && name.chars().noneMatch(Character::isISOControl)
                ? name
                : null;
    }

    /** Decodes strictly, because different passwords must not become the same text. */
    private static @Nullable String decode(byte[] password) {
        String text = new String(password, UTF_8);
        return Arrays.equals(text.getBytes(UTF_8), password) ? text : null;
    }

    private static String format(@Nullable InetAddress address) {
        return address == null ? "" : NetUtil.toAddressString(address);
    }

    private static String subject(@Nullable X509Certificate certificate) {
        return certificate == null ? "" : certificate.getSubjectX500Principal().getName();
    }

    /** Returns an empty string if there is no common name, and null if there are several. */
    private static @Nullable String commonName(String subject) {
        List<Object> names = new ArrayList<>();
        try {
            for (Rdn part : new LdapName(subject).getRdns()) {
                Attribute values = part.toAttributes().get("CN");
                if (values != null) {
                    names.addAll(Collections.list(values.getAll()));
                }
            }
        } catch (NamingException _) {
            return null;
        }
        if (names.isEmpty()) {
            return "";
        }
        return names.size() == 1 && names.getFirst() instanceof String name ? checked(name) : null;
    }
}
