// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A record to be {@linkplain HeldMessages held}. The arrays are not copied, so the caller must not
 * modify them afterwards.
 *
 * @param key the key, or null if the record has none
 * @param value the value, or null if the record has none
 * @param brokerBuilt true if readers may trust the record's {@code m.*} headers; false for a record
 *     that a client built
 * @param dueMillis the time at which the record is appended, in milliseconds since the Unix epoch,
 *     or {@link #UNDECIDED} to hold it until its owner releases it
 */
public record HeldMessage(
        byte @Nullable [] key,
        byte @Nullable [] value,
        List<Property> headers,
        boolean brokerBuilt,
        long dueMillis) {
    /** The due time of a message that is held until its owner releases it. */
    public static final long UNDECIDED = Long.MAX_VALUE;

    /** A record header whose value may be null, as Kafka allows. */
    public record Property(String name, byte @Nullable [] value) {}

    public HeldMessage {
        headers = List.copyOf(headers);
    }

    /**
     * Creates a message that a protocol plugin has built, so that its reserved headers are trusted.
     */
    public static HeldMessage of(
            byte @Nullable [] key, byte @Nullable [] value, List<Header> headers, long dueMillis) {
        List<Property> all =
                headers.stream().map(it -> new Property(it.name(), it.value())).toList();
        return new HeldMessage(key, value, all, true, dueMillis);
    }
}
