// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Tracks how long after its timestamp an input record may arrive. The result of a window appears
 * only when that window has closed, and states this delay in a header. A query that aggregates such
 * results must not let the clock close its own windows sooner.
 */
final class InputDelay {
    /** The header with the delay, in decimal milliseconds. */
    static final String HEADER = "__mortise.delay";

    private static final int FEATURE_LEVEL = 23;
    private static final long MAX_MILLIS = TimeUnit.DAYS.toMillis(3 * 366);

    private final TaskContext context;

    /** The longest delay of the records since no window was open. */
    private long millis;

    private long savedMillis;

    InputDelay(TaskContext context, Map<String, String> stored) {
        this.context = context;
        this.millis = Long.parseLong(stored.getOrDefault(StateKeys.INPUT_DELAY, "0"));
        this.savedMillis = millis;
    }

    static Header header(long delayMillis) {
        return new Header(HEADER, Long.toString(delayMillis).getBytes(UTF_8));
    }

    /** Returns the header of a record, or null if it has none. */
    static @Nullable Header headerOf(SinkRecord record) {
        for (Header header : record.headers()) {
            if (header.name().equals(HEADER)) {
                return header;
            }
        }
        return null;
    }

    long millis() {
        return millis;
    }

    void observe(SinkRecord record) {
        Header header = headerOf(record);
        if (header != null) {
            try {
                millis =
                        Math.clamp(
                                Long.parseLong(new String(header.value(), UTF_8)),
                                millis,
                                MAX_MILLIS);
            } catch (NumberFormatException _) {
                // No query has written this header.
            }
        }
    }

    /** Adds the delay to the next commit, or forgets it if no window waits for records. */
    void save(boolean hasOpenWindows) {
        if (!hasOpenWindows) {
            millis = 0;
        }
        if (millis != savedMillis && context.featureLevel() >= FEATURE_LEVEL) {
            context.output()
                    .setState(StateKeys.INPUT_DELAY, millis == 0 ? null : Long.toString(millis));
            savedMillis = millis;
        }
    }
}
