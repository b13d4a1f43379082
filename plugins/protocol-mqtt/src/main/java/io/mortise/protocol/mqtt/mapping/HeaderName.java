// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.mapping;

import io.mortise.spi.record.HeaderNames;

/**
 * Maps User Property names to record header names and back. A name is unchanged unless it has
 * another meaning in the log, as a dedicated property ({@code content-type}) or a reserved name
 * ({@code m.q}). Such names are stored with the prefix {@value #ESCAPE}.
 */
final class HeaderName {
    static final String ESCAPE = "user.";

    private HeaderName() {}

    /** Returns the header name for a User Property. */
    static String toHeader(String property) {
        return isTaken(property) ? ESCAPE + property : property;
    }

    /** Returns the User Property name for a header that has no dedicated property. */
    static String toProperty(String header) {
        return isEscaped(header) ? header.substring(ESCAPE.length()) : header;
    }

    private static boolean isTaken(String name) {
        return switch (name) {
            case HeaderNames.CONTENT_TYPE, HeaderNames.REPLY_TO, HeaderNames.CORRELATION_ID -> true;
            default -> name.startsWith(HeaderNames.RESERVED_PREFIX) || isEscaped(name);
        };
    }

    /**
     * Returns true if the prefix was added by escaping. Other names with that prefix stay
     * unchanged.
     */
    private static boolean isEscaped(String name) {
        return name.startsWith(ESCAPE) && isTaken(name.substring(ESCAPE.length()));
    }
}
