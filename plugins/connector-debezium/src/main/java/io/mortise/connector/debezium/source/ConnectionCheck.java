// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import io.mortise.connector.debezium.client.Database;
import io.mortise.connector.debezium.client.Drivers;
import io.mortise.spi.runtime.Clock;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Checks that an idle database is still reachable, because Debezium cannot distinguish a hung
 * connection from tables without changes. Must be used on the task's thread, with Debezium's loader
 * as the context class loader.
 */
final class ConnectionCheck {
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final Pattern UNREACHABLE =
            Pattern.compile("(?i)timed out|refused|communications link failure");

    private final Database database;
    private final ClassLoader loader;
    private final Map<String, String> settings;
    private final Clock clock;
    private long heardNanos;

    ConnectionCheck(
            Database database, ClassLoader loader, Map<String, String> settings, Clock clock) {
        this.database = database;
        this.loader = loader;
        this.settings = settings;
        this.clock = clock;
        heard();
    }

    /** Runs Debezium's validation, which connects to the database, and returns its errors. */
    static List<String> faults(
            Database database, ClassLoader loader, Map<String, String> settings) {
        return Drivers.connector(database, loader).validate(settings).configValues().stream()
                .flatMap(
                        value -> value.errorMessages().stream().map(it -> value.name() + ": " + it))
                .toList();
    }

    /** Records that the database has just responded. */
    void heard() {
        heardNanos = clock.nanoTime();
    }

    /** Tests a new connection if the database has sent nothing for a minute. */
    void checkIfQuiet() throws IOException {
        if (clock.nanoTime() - heardNanos < QUIET_NANOS) {
            return;
        }
        List<String> faults = faults(database, loader, settings);
        // Debezium also reports errors for settings that work, so only connection errors count.
        if (faults.stream().anyMatch(UNREACHABLE.asPredicate())) {
            throw new IOException(
                    database.title()
                            + " sends nothing and accepts no new connection: "
                            + String.join("; ", faults));
        }
        heard();
    }
}
