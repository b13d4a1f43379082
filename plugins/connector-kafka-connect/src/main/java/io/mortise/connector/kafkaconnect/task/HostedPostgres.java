// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.task;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Guards for Debezium's PostgreSQL connector, whose defaults are unsafe in a shared process. */
public final class HostedPostgres {
    private static final String CLASS = "io.debezium.connector.postgresql.PostgresConnector";

    private HostedPostgres() {}

    /** Limits the rows of one fetch. The driver would allocate any length that a row announces. */
    public static void addDefaults(Class<?> type, Map<String, String> config) {
        if (type.getName().equals(CLASS) && !config.containsKey("database.maxResultBuffer")) {
            config.putIfAbsent("driver.maxResultBuffer", "50percent");
        }
    }

    /**
     * Returns true if the start of one connector would replace the tables of the publication that
     * another one reads, so that the other would miss its changes.
     */
    static boolean wouldTakePublication(Definition starting, Definition running) {
        return starting.type().getName().equals(CLASS)
                && running.type().getName().equals(CLASS)
                && !starting.name().equals(running.name())
                && "filtered".equalsIgnoreCase(starting.config().get("publication.autocreate.mode"))
                && publication(starting.config()).equals(publication(running.config()))
                && !tables(starting.config()).equals(tables(running.config()));
    }

    private static List<String> publication(Map<String, String> config) {
        return List.of(
                config.getOrDefault("database.hostname", ""),
                config.getOrDefault("database.port", "5432"),
                config.getOrDefault("database.dbname", ""),
                config.getOrDefault("publication.name", "dbz_publication"));
    }

    private static List<String> tables(Map<String, String> config) {
        return Stream.of("table.include", "table.exclude", "schema.include", "schema.exclude")
                .map(name -> config.getOrDefault(name + ".list", ""))
                .toList();
    }
}
