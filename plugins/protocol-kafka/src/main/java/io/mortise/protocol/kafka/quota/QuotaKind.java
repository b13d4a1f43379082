// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.quota;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.stream.Stream;

/** What a quota bounds. */
public enum QuotaKind {
    /** Bytes of produce requests a second. */
    PRODUCER_BYTE_RATE,
    /** Bytes of fetch responses a second. */
    CONSUMER_BYTE_RATE,
    /** Time of event loops, in per cent of one. */
    REQUEST_PERCENTAGE;

    /** As Kafka names it. */
    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The kind of that key, or null. */
    public static @Nullable QuotaKind of(String key) {
        return Stream.of(values()).filter(it -> it.key().equals(key)).findFirst().orElse(null);
    }

    /** In how many nanoseconds a quota pays for one byte, or one nanosecond of work. */
    double nanosPerUnit(double quota) {
        return (this == REQUEST_PERCENTAGE ? 100 : 1e9) / quota;
    }
}
