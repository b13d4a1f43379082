// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.columns;

import java.io.Serializable;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * A date or datetime from a binary log that the calendar does not have, such as {@code 0000-00-00}
 * or {@code 2026-02-31}.
 *
 * @param text the value as the server prints it, with a T before the time
 */
record InvalidDate(String text) implements Serializable {
    static final InvalidDate ZERO = new InvalidDate("0000-00-00");

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm:ss.SSSSSS", Locale.ROOT);

    /** Appends a time with the given number of fractional digits. */
    InvalidDate atTime(LocalTime time, int digits) {
        int length = digits == 0 ? "HH:mm:ss".length() : "HH:mm:ss.".length() + digits;
        return new InvalidDate(text + "T" + TIME.format(time).substring(0, length));
    }
}
