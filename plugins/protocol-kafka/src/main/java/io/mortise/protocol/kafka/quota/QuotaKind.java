// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.quota;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.stream.Stream;

/** The resource that a quota limits. */
public enum QuotaKind {
    /** Bytes of produce requests per second. */
    PRODUCER_BYTE_RATE,
    /** Bytes of fetch responses per second. */
    CONSUMER_BYTE_RATE,
    /** Request handling time, as a percentage of one event loop. */
    REQUEST_PERCENTAGE;

    /** Returns Kafka's config key for this quota. */
    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the kind with this config key, or null. */
    public static @Nullable QuotaKind of(String key) {
        return Stream.of(values()).filter(it -> it.key().equals(key)).findFirst().orElse(null);
    }

    /**
     * Returns the nanoseconds that the quota needs to cover one byte, or one nanosecond of request
     * handling.
     */
    double nanosPerUnit(double quota) {
        return (this == REQUEST_PERCENTAGE ? 100 : 1e9) / quota;
    }
}
