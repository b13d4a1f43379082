// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jdbc;

import io.mortise.spi.runtime.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Logs each kind of warning at most once a minute, because clients cause them. Thread-safe. */
final class Warnings {
    private static final Logger LOG = LoggerFactory.getLogger(Warnings.class);
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Clock clock;
    private final Map<String, Long> loggedNanos = new HashMap<>();

    Warnings(Clock clock) {
        this.clock = clock;
    }

    void unavailable(String cause) {
        warn(
                "The database cannot verify a login, which is refused: {}",
                cause.replaceFirst("\\.$", ""));
    }

    void invalidRow(String user, String fault) {
        warn("User '{}' is refused: {}", user, fault);
    }

    void unmappedSuperuser(String user) {
        warn(
                "User '{}' has is_superuser, but only the rights of its rules: set"
                        + " plugins.auth-jdbc.superuserGroup, or omit the column from the query",
                user);
    }

    private synchronized void warn(String format, Object... arguments) {
        long now = clock.nanoTime();
        Long last = loggedNanos.get(format);
        if (last == null || now - last >= PAUSE_NANOS) {
            loggedNanos.put(format, now);
            LOG.warn(format + ". Similar warnings are not logged for a minute.", arguments);
        }
    }
}
