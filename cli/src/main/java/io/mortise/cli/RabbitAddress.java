// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.net.URLDecoder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of an AMQP URI without a password. No error message repeats the URI, since it may have
 * one.
 *
 * @param virtualHost null if the URI names none
 */
record RabbitAddress(
        boolean tls, String user, String host, int port, @Nullable String virtualHost) {
    private static final Pattern FORM =
            Pattern.compile(
                    "amqp(?<tls>s)?://(?<user>[^:@/]+)@(?<host>[\\w.-]+|\\[[\\p{XDigit}:.]+])"
                            + "(?::(?<port>\\d{1,5}))?(?:/(?<vhost>[^/?#@]+)?)?");

    static RabbitAddress parse(String uri) {
        Matcher parts = FORM.matcher(uri);
        if (!parts.matches()) {
            throw malformed();
        }
        boolean tls = parts.group("tls") != null;
        String port = parts.group("port");
        String virtualHost = parts.group("vhost");
        return new RabbitAddress(
                tls,
                decode(parts.group("user")),
                parts.group("host"),
                port != null ? Integer.parseInt(port) : tls ? 5671 : 5672,
                virtualHost == null ? null : decode(virtualHost));
    }

    private static String decode(String part) {
        try {
            return URLDecoder.decode(part.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException _) {
            throw malformed();
        }
    }

    private static CommandFailure malformed() {
        return CommandFailure.misused(
                "--from must be amqp://USER@HOST[:PORT][/VHOST] or amqps://..., without a password:"
                        + " set RABBITMQ_PASSWORD, or type it when asked");
    }

    String virtualHostOrDefault() {
        return virtualHost == null ? "/" : virtualHost;
    }

    /** Returns the usual address of the management API on this host. */
    String managementUrl() {
        return tls ? "https://" + host + ":15671" : "http://" + host + ":15672";
    }
}
