// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Refusal;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.Security;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Base64;
import java.util.function.Consumer;

/**
 * The credentials of a request: a bearer token (RFC 6750), or a user name and password (RFC 7617).
 *
 * @param user the user name, or null for a bearer token, which identifies its user itself
 */
@SuppressWarnings("ArrayRecordComponent") // only passed on, never compared
public record Authorization(@Nullable String user, byte[] secret) {
    private static final String BEARER = "Bearer ";
    private static final String BASIC = "Basic ";

    /** Returns the credentials of a request, or null if it has none. */
    public static @Nullable Authorization of(HttpRequest request) {
        return parse(request.headers().get(HttpHeaderNames.AUTHORIZATION));
    }

    /**
     * Parses an Authorization header. Returns null if it is absent, or is neither Bearer nor valid
     * Basic.
     */
    public static @Nullable Authorization parse(@Nullable String header) {
        if (header == null) {
            return null;
        }
        if (header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return new Authorization(
                    null, header.substring(BEARER.length()).trim().getBytes(UTF_8));
        }
        return header.regionMatches(true, 0, BASIC, 0, BASIC.length())
                ? basic(header.substring(BASIC.length()).trim())
                : null;
    }

    /**
     * Passes the credentials to the broker's authenticators. Unknown credentials fail, although
     * other protocols may admit such clients anonymously.
     *
     * @param callback called on the connection's event loop with the user, or with null if
     *     authentication fails, but never before this method returns
     */
    public void authenticate(
            Security security, Connection connection, Consumer<@Nullable Principal> callback) {
        submit(
                security,
                connection,
                (@Nullable Admission admission, @Nullable Refusal _) ->
                        callback.accept(
                                admission == null || admission.principal().anonymous()
                                        ? null
                                        : admission.principal()));
    }

    /**
     * Passes the credentials to the broker's authenticators, and their result unchanged to the
     * callback. The admission of unknown credentials may be an anonymous one.
     */
    public void submit(
            Security security, Connection connection, Security.AuthenticationCallback callback) {
        Channel channel = connection.channel();
        security.authenticate(
                new Credentials(user, secret, "", "http", connection.remote()),
                connection.origin(),
                () -> !channel.isActive(),
                channel.eventLoop(),
                callback);
    }

    private static @Nullable Authorization basic(String encoded) {
        byte[] pair;
        try {
            pair = Base64.getDecoder().decode(encoded);
        } catch (IllegalArgumentException noBase64) {
            return null;
        }
        for (int i = 0; i < pair.length; i++) {
            if (pair[i] == ':') {
                byte[] password = Arrays.copyOfRange(pair, i + 1, pair.length);
                return new Authorization(new String(pair, 0, i, UTF_8), password);
            }
        }
        return null;
    }
}
