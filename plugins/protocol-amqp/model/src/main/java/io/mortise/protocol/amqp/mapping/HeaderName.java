// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import io.mortise.spi.record.HeaderNames;

/**
 * Names of headers in AMQP's table and on the log. What would be taken for a property, or for the
 * broker's own, has {@code user.} before it there, as in every protocol's mapping.
 */
final class HeaderName {
    private static final String ESCAPE = "user.";

    private HeaderName() {}

    /** On the log. */
    static String toLog(String header) {
        return isTaken(header) ? ESCAPE + header : header;
    }

    /** In AMQP's table. */
    static String fromLog(String name) {
        return isEscaped(name) ? name.substring(ESCAPE.length()) : name;
    }

    private static boolean isTaken(String name) {
        return switch (name) {
            case HeaderNames.CONTENT_TYPE, HeaderNames.REPLY_TO, HeaderNames.CORRELATION_ID -> true;
            default -> name.startsWith(HeaderNames.RESERVED_PREFIX) || isEscaped(name);
        };
    }

    private static boolean isEscaped(String name) {
        return name.startsWith(ESCAPE) && isTaken(name.substring(ESCAPE.length()));
    }
}
