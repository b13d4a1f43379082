// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.connection.PostgresConnection;

import java.sql.SQLException;
import java.util.Map;
import java.util.Set;

/**
 * Checks that no other session reads a PostgreSQL connector's slot. Debezium would wait for the
 * slot on its own thread, while the task appears to be running.
 */
final class ReplicationSlot {
    private static final String READERS =
            "SELECT active_pid || COALESCE(' from ' || host(client_addr), '') FROM"
                    + " pg_replication_slots LEFT JOIN pg_stat_activity ON pid = active_pid WHERE"
                    + " active AND slot_name = ?";

    /** The session of a task that has just stopped needs a moment to end. */
    private static final int ATTEMPTS = 20;

    private static final String PAUSE = "SELECT pg_sleep(0.1)";

    private ReplicationSlot() {}

    /**
     * Fails as PostgreSQL does if the slot is in use. The reader may be another product's, so it is
     * not ended.
     */
    static void requireUnused(Map<String, String> settings) throws SQLException {
        if ("initial_only".equalsIgnoreCase(settings.get("snapshot.mode"))) {
            return;
        }
        var config = new PostgresConnectorConfig(Configuration.from(settings));
        String slot = settings.getOrDefault("slot.name", "debezium");
        try (var database =
                new PostgresConnection(
                        config.getJdbcConfig(), PostgresConnection.CONNECTION_GENERAL)) {
            Set<String> readers = Publications.texts(database, READERS, slot);
            for (int attempt = 1; !readers.isEmpty(); attempt++) {
                if (attempt == ATTEMPTS) {
                    throw new SQLException(
                            "replication slot \"%s\" is active for PID %s"
                                    .formatted(slot, readers.iterator().next()));
                }
                database.execute(PAUSE);
                readers = Publications.texts(database, READERS, slot);
            }
        }
    }
}
