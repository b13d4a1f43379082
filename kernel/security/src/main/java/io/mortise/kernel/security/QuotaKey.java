// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.Quantity;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.stream.Collectors;

/** The quotas that a tenant can have. */
public enum QuotaKey {
    PUBLISH_RATE("publish.bytes.per.second", 1),
    CONSUME_RATE("consume.bytes.per.second", 1),
    CONNECTIONS("connections", 0),
    PARTITIONS("partitions", 0),
    STORED_BYTES("stored.bytes", 0),
    SESSIONS("sessions", 0),
    RETAINED_MESSAGES("retained.messages", 0),
    RETAINED_BYTES("retained.bytes", 0),
    DELAYED_BYTES("delayed.bytes", 0);

    private static final String BYTES = "bytes";

    private final String text;
    private final long minimum;

    QuotaKey(String text, long minimum) {
        this.text = text;
        this.minimum = minimum;
    }

    /** Returns the name in the API and in the stored definition. */
    public String text() {
        return text;
    }

    /** Returns the quota with a name, or throws a {@link RefusedException}. */
    public static QuotaKey named(String text) {
        for (QuotaKey key : values()) {
            if (key.text.equals(text)) {
                return key;
            }
        }
        String known =
                Arrays.stream(values()).map(QuotaKey::text).collect(Collectors.joining(", "));
        throw new RefusedException(
                Reason.INVALID_REQUEST,
                "unknown quota '%s'; the quotas are %s".formatted(text, known));
    }

    /** Parses a limit, which may have a unit of size, or throws a {@link RefusedException}. */
    public long parse(String value) {
        boolean isSize = text.contains(BYTES);
        Long limit = number(isSize ? Quantity.plain(BYTES, value) : value);
        if (limit == null || limit < minimum) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "quota '%s' must be a whole number of at least %d%s, not '%s'"
                            .formatted(text, minimum, isSize ? Quantity.hint(BYTES) : "", value));
        }
        return limit;
    }

    private static @Nullable Long number(String value) {
        try {
            return Long.valueOf(value.trim());
        } catch (NumberFormatException _) {
            return null;
        }
    }
}
