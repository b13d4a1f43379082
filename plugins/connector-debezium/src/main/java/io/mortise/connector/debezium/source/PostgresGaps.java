// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.data.Envelope;
import io.debezium.relational.TableId;
import io.mortise.spi.runtime.Clock;

import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Finds the changes that PostgreSQL's log does not describe completely. The catalog is read when a
 * table first changes, and again when Debezium gives it a new schema. Not thread-safe.
 */
final class PostgresGaps {
    private static final String GENERATED =
            "SELECT attname FROM pg_attribute a WHERE attrelid = to_regclass(?) AND NOT"
                    + " attisdropped AND to_jsonb(a) ->> 'attgenerated' <> ''";

    /** The columns that the log has of a deleted row, if a chosen index limits them. */
    private static final String IDENTITY =
            "SELECT attname FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum ="
                    + " ANY(indkey) WHERE indrelid = to_regclass(?) AND indisreplident";

    private static final String DEFERRABLE_KEY =
            "SELECT conname FROM pg_constraint WHERE conrelid = to_regclass(?) AND contype = 'p'"
                    + " AND condeferrable";

    /** The logged tables that a publication lacks. Partitions are published with their table. */
    private static final String UNPUBLISHED =
            """
            SELECT nspname, relname FROM pg_publication p, pg_class c JOIN pg_namespace n ON n.oid = relnamespace
            WHERE pubname = ? AND NOT puballtables AND relkind = 'r' AND relpersistence = 'p' AND NOT relispartition
              AND (nspname, relname) NOT IN (SELECT schemaname, tablename FROM pg_publication_tables WHERE pubname = ?)\
            """;

    private static final int MAX_NAMED = 10;
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Debezium sets this header on the deletion that stands for a change of the primary key. */
    private static final String NEW_KEY = "__debezium.newkey";

    private final PostgresConnectorConfig config;
    private final Consumer<String> report;
    private final Consumer<String> lose;

    /** One entry for each captured table that has changed. */
    private final Map<TableId, Facts> tables = new HashMap<>();

    private final String publication;
    private final Clock clock;
    private long checkedNanos;
    private Set<TableId> unpublished = Set.of();
    private @Nullable String lastRejection;

    private record Facts(
            Schema schema, List<String> unlogged, boolean keyIsLogged, boolean deferrableKey) {}

    /**
     * @param report called with the reason when copies may be wrong
     * @param lose called with the reason when changes are incomplete or missing
     */
    PostgresGaps(
            Map<String, String> settings,
            Clock clock,
            Consumer<String> report,
            Consumer<String> lose) {
        this.lose = lose;
        this.config = new PostgresConnectorConfig(Configuration.from(settings));
        this.report = report;
        this.publication =
                Configuration.from(settings).getString(PostgresConnectorConfig.PUBLICATION_NAME);
        this.clock = clock;
        this.checkedNanos = clock.nanoTime();
    }

    /**
     * Reports, every 30 seconds at most, the included tables that are newly missing from the
     * publication. A table that is created, or dropped and created again, does not join it.
     */
    void checkPublication() throws SQLException {
        if (clock.nanoTime() - checkedNanos < CHECK_NANOS) {
            return;
        }
        checkedNanos = clock.nanoTime();
        Set<TableId> missing = new HashSet<>();
        try (var database = connect();
                PreparedStatement select = database.connection().prepareStatement(UNPUBLISHED)) {
            select.setString(1, publication);
            select.setString(2, publication);
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    missing.add(new TableId(null, rows.getString(1), rows.getString(2)));
                }
            }
        }
        missing.removeIf(it -> !config.getTableFilters().dataCollectionFilter().isIncluded(it));
        if (!unpublished.containsAll(missing)) {
            lose.accept(
                    "changes of "
                            + missing.stream().sorted().limit(MAX_NAMED).toList()
                            + " are not captured, because publication "
                            + publication
                            + " lacks them; add them to it, or restart the connector if"
                            + " publication.autocreate.mode is filtered");
        }
        unpublished = missing;
    }

    private PostgresConnection connect() {
        return new PostgresConnection(
                config.getJdbcConfig(), PostgresConnection.CONNECTION_GENERAL);
    }

    /** Returns why a record must not be published, or null. Takes the records in their order. */
    @SuppressWarnings("ReferenceEquality") // Debezium keeps a schema until its table changes
    @Nullable String rejection(SourceRecord record) throws SQLException {
        if (record.value() == null) {
            return lastRejection; // A tombstone follows its deletion.
        }
        lastRejection = null;
        if (!(record.value() instanceof Struct change)
                || !Envelope.isEnvelopeSchema(change.schema())) {
            return null;
        }
        String operation = change.getString(Envelope.FieldName.OPERATION);
        if (!operation.equals("c") && !operation.equals("u") && !operation.equals("d")) {
            return null;
        }
        Struct source = change.getStruct(Envelope.FieldName.SOURCE);
        var table = new TableId(null, source.getString("schema"), source.getString("table"));
        Facts facts = tables.get(table);
        if (facts == null || facts.schema != change.schema()) {
            facts = refresh(table, record);
        }
        if (operation.equals("d") && !facts.keyIsLogged) {
            lastRejection =
                    "the deletion has no key, because the replica identity of "
                            + table
                            + " is an index without the key's columns; set REPLICA IDENTITY to"
                            + " DEFAULT or FULL";
        } else if (facts.deferrableKey && record.headers().lastWithName(NEW_KEY) != null) {
            report.accept(
                    "a deferrable primary key of "
                            + table
                            + " changed; if two rows had the same key for a moment, copies lose"
                            + " one of them");
        }
        return lastRejection;
    }

    private Facts refresh(TableId table, SourceRecord record) throws SQLException {
        Facts facts = read(table, record);
        Facts before = tables.put(table, facts);
        if (!facts.unlogged.isEmpty()
                && (before == null || !before.unlogged.equals(facts.unlogged))) {
            lose.accept(
                    "changes of "
                            + table
                            + " lack the generated columns "
                            + facts.unlogged
                            + ", because PostgreSQL does not log them; generate them in the copy"
                            + " too, and name them in column.exclude.list");
        }
        return facts;
    }

    private Facts read(TableId table, SourceRecord record) throws SQLException {
        String name = table.toDoubleQuotedString();
        Schema row = record.valueSchema().field(Envelope.FieldName.AFTER).schema();
        try (var database = connect()) {
            List<String> unlogged = new ArrayList<>();
            for (String column : Publications.texts(database, GENERATED, name)) {
                if (row.field(column) == null
                        && config.getColumnFilter()
                                .matches(null, table.schema(), table.table(), column)) {
                    unlogged.add(column);
                }
            }
            Set<String> identity = Publications.texts(database, IDENTITY, name);
            boolean keyIsLogged =
                    identity.isEmpty()
                            || record.keySchema() == null
                            || record.keySchema().fields().stream()
                                    .map(Field::name)
                                    .allMatch(identity::contains);
            return new Facts(
                    record.valueSchema(),
                    unlogged,
                    keyIsLogged,
                    !Publications.texts(database, DEFERRABLE_KEY, name).isEmpty());
        }
    }
}
