// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Reads and writes the header {@link HeaderNames#DEADLINE}. Times are in milliseconds since the
 * Unix epoch.
 *
 * @since 1.4
 */
public final class MessageDeadline {
    /** The deadline of a message that never expires. */
    public static final long NONE = Long.MAX_VALUE;

    private MessageDeadline() {}

    /** Returns the deadline in a record's headers, or {@link #NONE}. */
    public static long of(List<Header> headers) {
        long deadline = NONE;
        for (Header header : headers) {
            if (header.name().equals(HeaderNames.DEADLINE)) {
                deadline = parse(header.value());
            }
        }
        return deadline;
    }

    /** Returns the deadline in a header's value, or {@link #NONE} if that is not a number. */
    public static long parse(byte[] value) {
        try {
            return Long.parseLong(new String(value, US_ASCII));
        } catch (NumberFormatException other) {
            return NONE;
        }
    }

    /**
     * Returns the deadline that follows from {@link HeaderNames#EXPIRY}, or {@link #NONE}.
     *
     * @param stored the headers of a record whose batch a broker has built
     */
    public static long ofLifetime(List<Header> stored, long timestampMillis) {
        long startMillis = timestampMillis;
        long lifetimeMillis = -1;
        for (Header header : stored) {
            ByteBuffer value = ByteBuffer.wrap(header.value());
            boolean wide = value.remaining() == Long.BYTES;
            if (header.name().equals(HeaderNames.DUE) && wide) {
                startMillis = Math.max(timestampMillis, value.getLong());
            } else if (header.name().equals(HeaderNames.EXPIRY) && wide) {
                lifetimeMillis = value.getLong();
            } else if (header.name().equals(HeaderNames.EXPIRY)
                    && value.remaining() == Integer.BYTES) {
                lifetimeMillis = TimeUnit.SECONDS.toMillis(Integer.toUnsignedLong(value.getInt()));
            }
        }
        return lifetimeMillis < 0 || lifetimeMillis > NONE - startMillis
                ? NONE
                : startMillis + lifetimeMillis;
    }

    /** Returns the headers with a deadline, or unchanged if theirs is not later. */
    public static List<Header> with(List<Header> headers, long deadline) {
        if (deadline == NONE || of(headers) <= deadline) {
            return headers;
        }
        List<Header> changed = without(headers);
        changed.add(new Header(HeaderNames.DEADLINE, Long.toString(deadline).getBytes(US_ASCII)));
        return changed;
    }

    /** Returns a modifiable copy of the headers without a deadline. */
    public static List<Header> without(List<Header> headers) {
        List<Header> rest = new ArrayList<>(headers);
        rest.removeIf(it -> it.name().equals(HeaderNames.DEADLINE));
        return rest;
    }
}
