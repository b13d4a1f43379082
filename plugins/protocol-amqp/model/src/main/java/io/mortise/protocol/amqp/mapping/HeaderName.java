// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import io.mortise.spi.record.HeaderNames;

/**
 * Converts header names between the AMQP header table and the log. As in every protocol's mapping,
 * a name that collides with a property or a reserved header gets the prefix {@code user.} in the
 * log.
 */
final class HeaderName {
    private static final String ESCAPE = "user.";

    private HeaderName() {}

    /** Converts an AMQP header name to its name in the log. */
    static String toLog(String header) {
        return isTaken(header) ? ESCAPE + header : header;
    }

    /** Converts a header name in the log to its AMQP name. */
    static String fromLog(String name) {
        return isEscaped(name) ? name.substring(ESCAPE.length()) : name;
    }

    private static boolean isTaken(String name) {
        return switch (name) {
            case HeaderNames.CONTENT_TYPE, HeaderNames.REPLY_TO, HeaderNames.CORRELATION_ID -> true;
            // It would stay in the stored properties, and make the dead letter expire too.
            case HeaderNames.DEADLINE -> true;
            default -> name.startsWith(HeaderNames.RESERVED_PREFIX) || isEscaped(name);
        };
    }

    private static boolean isEscaped(String name) {
        return name.startsWith(ESCAPE) && isTaken(name.substring(ESCAPE.length()));
    }
}
