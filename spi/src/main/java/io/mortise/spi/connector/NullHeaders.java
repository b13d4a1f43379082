// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

/**
 * Support for headers whose value is null, which Kafka allows. Their {@link Header#value} is an
 * empty array, so only connectors that distinguish null from empty need this class.
 */
public final class NullHeaders {
    /** The sentinel for a null value, compared by identity. */
    private static final byte[] NULL = new byte[0];

    private NullHeaders() {}

    /** Creates a header whose value may be null. */
    public static Header of(String name, byte @Nullable [] value) {
        return new Header(name, value == null ? NULL : value);
    }

    /** Returns the value of a header, or null if it was created with null. */
    @SuppressWarnings("ReferenceEquality") // NULL is a sentinel
    public static byte @Nullable [] valueOf(Header header) {
        return header.value() == NULL ? null : header.value();
    }
}
