// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.relational.TableId;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Keeps the PostgreSQL connectors of one database from removing each other's tables from a
 * publication. With {@code publication.autocreate.mode=filtered}, Debezium replaces the
 * publication's tables at each start.
 */
final class Publications {
    private static final Logger LOG = LoggerFactory.getLogger(Publications.class);
    private static final String NAME = "publication.name";
    private static final String MODE = "publication.autocreate.mode";
    private static final String DEFAULT = "dbz_publication";
    private static final int MAX_NAME_LENGTH = 63;
    private static final String SLOTS =
            "SELECT slot_name FROM pg_replication_slots WHERE database = current_database()";
    private static final String TABLES =
            "SELECT schemaname || '.' || tablename FROM pg_publication_tables WHERE pubname = ?"
                + " UNION SELECT nspname || '.' || relname FROM pg_publication p JOIN"
                + " pg_publication_rel ON prpubid = p.oid JOIN pg_class c ON c.oid = prrelid JOIN"
                + " pg_namespace n ON n.oid = relnamespace WHERE pubname = ?";

    private Publications() {}

    /**
     * Chooses the publication, and changes the settings for Debezium accordingly. A new slot gets
     * its own. An existing slot cannot change its publication, so a shared one is only added to.
     *
     * @param report called with the reason if the changes of an included table will be missing
     */
    static void prepare(Map<String, String> settings, Consumer<String> report) throws SQLException {
        var config = new PostgresConnectorConfig(Configuration.from(settings));
        try (var database =
                new PostgresConnection(
                        config.getJdbcConfig(), PostgresConnection.CONNECTION_GENERAL)) {
            String slot = settings.getOrDefault("slot.name", "debezium");
            String own = nameFor(slot);
            boolean filtered = "filtered".equalsIgnoreCase(settings.get(MODE));
            Set<String> slots = texts(database, SLOTS);
            Set<String> publications = texts(database, "SELECT pubname FROM pg_publication");
            if (!settings.containsKey(NAME)
                    && (publications.contains(own) || (filtered && !slots.contains(slot)))) {
                settings.put(NAME, own);
            }
            String name = settings.getOrDefault(NAME, DEFAULT);
            slots.remove(slot);
            new PartitionedTables(database, config).check(name, settings, report);
            if (name.equals(own) || !publications.contains(name) || slots.isEmpty()) {
                return;
            }
            Set<String> published = texts(database, TABLES, name, name);
            String missing =
                    database.getAllTableIds(settings.get("database.dbname")).stream()
                            .filter(config.getTableFilters().dataCollectionFilter()::isIncluded)
                            .filter(it -> !published.contains(it.schema() + "." + it.table()))
                            .map(TableId::toDoubleQuotedString)
                            .collect(Collectors.joining(", "));
            if (filtered) {
                settings.put(MODE, "disabled");
                if (!missing.isEmpty()) {
                    database.execute(
                            "ALTER PUBLICATION "
                                    + database.quoteIdentifier(name)
                                    + " ADD TABLE "
                                    + missing);
                }
            } else if (!missing.isEmpty()) {
                LOG.warn(
                        "Publication {} does not list {}; changes of tables that it lacks are not"
                                + " captured",
                        name,
                        missing);
            }
        }
    }

    private static String nameFor(String slot) {
        String name = "mortise_" + slot;
        return name.length() <= MAX_NAME_LENGTH
                ? name
                : "mortise_"
                        + UUID.nameUUIDFromBytes(slot.getBytes(UTF_8)).toString().replace('-', '_');
    }

    static Set<String> texts(PostgresConnection database, String query, String... values)
            throws SQLException {
        Set<String> texts = new HashSet<>();
        try (PreparedStatement select = database.connection().prepareStatement(query)) {
            for (int i = 0; i < values.length; i++) {
                select.setString(i + 1, values[i]);
            }
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    texts.add(rows.getString(1));
                }
            }
        }
        return texts;
    }
}
