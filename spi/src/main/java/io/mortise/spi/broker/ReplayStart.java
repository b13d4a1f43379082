// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.broker;

/**
 * The point in the logs at which a subscription begins.
 *
 * @param value a number that is not negative, in the unit of {@code kind}
 */
public record ReplayStart(Kind kind, long value) {
    /** The oldest messages that are still stored. */
    public static final ReplayStart EARLIEST = new ReplayStart(Kind.TIME, 0);

    /** The meaning of the value. */
    public enum Kind {
        /**
         * Milliseconds since the Unix epoch: each partition begins at its first record from then
         * on.
         */
        TIME,
        /** As {@link #TIME}, in milliseconds before the request. */
        AGE,
        /** An offset, for each partition of the topic that the filter's first level names. */
        OFFSET
    }

    public ReplayStart {
        if (value < 0) {
            throw new IllegalArgumentException(
                    "the start of a replay must not be negative: " + value);
        }
    }
}
