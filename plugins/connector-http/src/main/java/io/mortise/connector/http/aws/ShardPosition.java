// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.aws;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How far a shard has been read. It is stored as {@code SEQUENCE@MILLIS} or {@code end}, and an
 * operator can set it to {@code earliest}.
 *
 * @param sequence the sequence number of the last record that was read, or empty if there is none
 * @param readUntilMillis the server's time before which no record is waiting to be read
 */
record ShardPosition(String sequence, long readUntilMillis) {
    /** The position of a closed shard that has been read completely. */
    static final ShardPosition END = new ShardPosition("", Long.MAX_VALUE);

    static final String END_TEXT = "end";
    static final String EARLIEST_TEXT = "earliest";

    private static final Pattern FORMAT = Pattern.compile("(\\d{0,129})@(\\d{1,18})");

    static ShardPosition parse(String partition, String text, long nowMillis) {
        if (text.equals(END_TEXT)) {
            return END;
        }
        if (text.equals(EARLIEST_TEXT)) {
            return new ShardPosition("", nowMillis);
        }
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "the position of %s is '%s', but must be earliest, end or SEQUENCE@MILLIS"
                            .formatted(partition, text));
        }
        return new ShardPosition(parts.group(1), Long.parseLong(parts.group(2)));
    }

    boolean isEnd() {
        return equals(END);
    }

    String text() {
        return isEnd() ? END_TEXT : sequence + "@" + readUntilMillis;
    }
}
