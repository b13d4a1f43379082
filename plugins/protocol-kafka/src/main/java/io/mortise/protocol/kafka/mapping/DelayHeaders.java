// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.mapping;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.HeldMessages;

import org.apache.kafka.common.header.Header;

import java.nio.ByteBuffer;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;

/**
 * The headers by which a record says when it is to become visible. One object notes, while a batch
 * is judged, whether any of its records has one; not thread-safe.
 */
public final class DelayHeaders {
    /** Milliseconds from the record's arrival, as text. */
    static final String DELAY = "mortise-delay-ms";

    /** Milliseconds since 1970 or a time of ISO 8601 with an offset, as text. */
    static final String DUE = "mortise-deliver-at";

    /** Of a record that is not delayed. */
    static final long AT_ONCE = -1;

    private static final ByteBuffer DELAY_BYTES = ByteBuffer.wrap(DELAY.getBytes(US_ASCII));
    private static final ByteBuffer DUE_BYTES = ByteBuffer.wrap(DUE.getBytes(US_ASCII));
    private static final int LONGEST_VALUE = 64;

    private boolean seen;
    private long headers;

    /** Whether a header's name of that many bytes is worth a {@link #look}. */
    static boolean candidate(int length) {
        return length == DELAY.length() || length == DUE.length();
    }

    /** Looks at a header's name, between position and limit. */
    void look(ByteBuffer name) {
        seen |= name.equals(DELAY_BYTES) || name.equals(DUE_BYTES);
    }

    /** Counts a record's headers of any name. */
    void count(int ofRecord) {
        headers += ofRecord;
    }

    long headers() {
        return headers;
    }

    boolean seen() {
        return seen;
    }

    static boolean is(Header header) {
        return header.key().equals(DELAY) || header.key().equals(DUE);
    }

    /**
     * When a record with these headers is due; the last one counts. Whether the answer is {@link
     * #AT_ONCE} does not depend on the time, so a batch that is sent again is split as before.
     *
     * @param topicDelayMillis for a record that says nothing
     * @throws RefusedException naming the fault
     */
    static long dueMillis(Header[] headers, long topicDelayMillis, long nowMillis) {
        long due = topicDelayMillis == 0 ? AT_ONCE : nowMillis + topicDelayMillis;
        for (Header header : headers) {
            if (is(header)) {
                due = dueMillis(header, nowMillis);
            }
        }
        return due;
    }

    private static long dueMillis(Header header, long nowMillis) {
        byte[] value = header.value();
        String text =
                value == null || value.length > LONGEST_VALUE
                        ? ""
                        : new String(value, UTF_8).strip();
        boolean isDelay = header.key().equals(DELAY);
        long number;
        try {
            number =
                    isDelay || text.indexOf(':') < 0
                            ? Long.parseLong(text)
                            : OffsetDateTime.parse(text).toInstant().toEpochMilli();
        } catch (NumberFormatException | DateTimeParseException | ArithmeticException e) {
            number = -1;
        }
        if (number < 0) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    isDelay
                            ? "header " + DELAY + " takes milliseconds as text, such as 5000"
                            : "header "
                                    + DUE
                                    + " takes milliseconds since 1970 as text, or a time such as"
                                    + " 2027-01-31T09:00:00Z");
        }
        long delay = isDelay ? number : Math.max(0, number - nowMillis);
        if (delay > HeldMessages.MOST_DELAY_MILLIS) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "header " + header.key() + " names a time more than 366 days ahead");
        }
        return isDelay && delay == 0 ? AT_ONCE : nowMillis + delay;
    }
}
