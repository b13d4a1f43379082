// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.quota;

import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.Schema;

/**
 * Sets {@code throttle_time_ms} in any response. Kafka's generated classes have no common type with
 * this field, and some refuse to write it in older versions. Thread-safe.
 */
public final class ThrottleTimes {
    private static final String FIELD = "throttle_time_ms";

    private ThrottleTimes() {}

    /**
     * Sets the throttle time if this version has the field. Uses reflection, so call it only for
     * throttled clients.
     */
    public static void set(ApiMessage response, short version, int millis) {
        Class<?> type = response.getClass();
        try {
            Schema[] schemas = (Schema[]) type.getField("SCHEMAS").get(null);
            if (schemas[version].get(FIELD) != null) {
                type.getMethod("setThrottleTimeMs", int.class).invoke(response, millis);
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(
                    type + " does not have the members of a generated Kafka message class", e);
        }
    }
}
