// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.quota;

import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.Schema;

/**
 * Sets {@code throttle_time_ms} in any response. Kafka's generated classes share no type that has
 * it, and some refuse to write it in their older versions. Any thread.
 */
public final class ThrottleTimes {
    private static final String FIELD = "throttle_time_ms";

    private ThrottleTimes() {}

    /** Does nothing where that version has no such field. By reflection: for throttled clients. */
    public static void set(ApiMessage response, short version, int millis) {
        Class<?> type = response.getClass();
        try {
            Schema[] schemas = (Schema[]) type.getField("SCHEMAS").get(null);
            if (schemas[version].get(FIELD) != null) {
                type.getMethod("setThrottleTimeMs", int.class).invoke(response, millis);
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(type + " is not as Kafka generates messages", e);
        }
    }
}
