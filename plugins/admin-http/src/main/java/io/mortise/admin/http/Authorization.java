// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.admin.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Base64;

/**
 * The credentials of a request: a bearer token (RFC 6750), or a user name and password (RFC 7617).
 *
 * @param user the user name, or null for a bearer token, which identifies its user itself
 */
@SuppressWarnings("ArrayRecordComponent") // only passed on, never compared
record Authorization(@Nullable String user, byte[] secret) {
    private static final String BEARER = "Bearer ";
    private static final String BASIC = "Basic ";

    /** Returns the credentials of a request, or null if it has none. */
    static @Nullable Authorization of(HttpRequest request) {
        return parse(request.headers().get(HttpHeaderNames.AUTHORIZATION));
    }

    /**
     * Parses an Authorization header. Returns null if it is absent, or is neither Bearer nor valid
     * Basic.
     */
    static @Nullable Authorization parse(@Nullable String header) {
        if (header == null) {
            return null;
        }
        if (header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return new Authorization(null, header.substring(BEARER.length()).getBytes(UTF_8));
        }
        return header.regionMatches(true, 0, BASIC, 0, BASIC.length())
                ? basic(header.substring(BASIC.length()).trim())
                : null;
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
