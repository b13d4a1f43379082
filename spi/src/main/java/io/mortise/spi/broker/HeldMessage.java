// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A record that is to be {@linkplain HeldMessages held}. Its arrays are not copied: their maker
 * must not change them afterwards.
 *
 * @param key null for none
 * @param value null for none
 * @param brokerBuilt whether its {@code m.*} headers are to be believed: false for a client's own
 *     record
 * @param dueMillis when it is appended, since 1970; {@link #UNDECIDED}: when its owner says so
 */
public record HeldMessage(
        byte @Nullable [] key,
        byte @Nullable [] value,
        List<Property> headers,
        boolean brokerBuilt,
        long dueMillis) {
    /** Due never, unless it is released. */
    public static final long UNDECIDED = Long.MAX_VALUE;

    /** A header, whose value may be null as Kafka has it. */
    public record Property(String name, byte @Nullable [] value) {}

    public HeldMessage {
        headers = List.copyOf(headers);
    }

    /** One that a protocol's mapping has made. */
    public static HeldMessage of(
            byte @Nullable [] key, byte @Nullable [] value, List<Header> headers, long dueMillis) {
        List<Property> all =
                headers.stream().map(it -> new Property(it.name(), it.value())).toList();
        return new HeldMessage(key, value, all, true, dueMillis);
    }
}
