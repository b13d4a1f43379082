// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.runtime.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Logs refusals at a limited rate: each client once a minute, and at most {@value #MOST} clients a
 * minute. Thread-safe.
 */
final class RefusalLog {
    private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);
    private static final int MOST = 100;
    private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    private final Clock clock;
    private final Set<String> told = new HashSet<>();
    private long periodEnds;

    RefusalLog(Clock clock) {
        this.clock = clock;
        this.periodEnds = clock.nanoTime() + PERIOD_NANOS;
    }

    /**
     * Logs a refusal, unless the same client was logged in the current minute.
     *
     * @param client a key that identifies the client
     * @param text the message, with a placeholder for each of {@code values}, which are untrusted
     */
    void warn(String client, String text, Object... values) {
        if (isNew(client)) {
            Object[] printable = new Object[values.length];
            for (int i = 0; i < values.length; i++) { // Prevents forged log lines.
                printable[i] = CONTROL.matcher(String.valueOf(values[i])).replaceAll("?");
            }
            LOG.warn(text, printable);
        }
    }

    private synchronized boolean isNew(String client) {
        long now = clock.nanoTime();
        if (now - periodEnds >= 0) {
            told.clear();
            periodEnds = now + PERIOD_NANOS;
        }
        return told.size() < MOST && told.add(client);
    }
}
