// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import io.debezium.data.Envelope;
import io.debezium.time.ZonedTime;
import io.mortise.connector.debezium.client.Database;
import io.mortise.connector.debezium.columns.ColumnModes;

import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Reports, once each, the columns whose values Debezium changes before a converter can see them.
 * Not thread-safe.
 */
final class InexactColumns {
    /** Matches the schema names of dates and timestamps in every {@code time.precision.mode}. */
    private static final Predicate<String> DATE =
            Pattern.compile(".*\\.\\w*(Date|Timestamp)").asMatchPredicate();

    private final Database database;
    private final Consumer<String> report;
    private final boolean exactSnapshots;
    private final List<String> overridden;

    /** The row schema that was checked last for each captured table. */
    private final Map<String, Schema> checked = new HashMap<>();

    /** The columns that have been reported. Each captured column is here at most once. */
    private final Set<String> reported = new HashSet<>();

    /**
     * @param settings the settings for Debezium
     */
    InexactColumns(Database database, Map<String, String> settings, Consumer<String> report) {
        this.database = database;
        this.report = report;
        exactSnapshots = ColumnModes.of(settings).isoTimes() && ColumnModes.hasExactQuery(settings);
        overridden =
                List.of(
                        settings.getOrDefault("snapshot.select.statement.overrides", "")
                                .strip()
                                .split("\\s*,\\s*", -1));
    }

    void check(SourceRecord record) {
        if (database == Database.MONGODB
                || !(record.value() instanceof Struct change)
                || !Envelope.isEnvelopeSchema(change.schema())
                || change.schema().field(Envelope.FieldName.AFTER) == null) {
            return;
        }
        Struct source = change.getStruct(Envelope.FieldName.SOURCE);
        Schema row = change.schema().field(Envelope.FieldName.AFTER).schema();
        if (database == Database.POSTGRESQL) {
            reportOnce(
                    source.getString("schema") + "." + source.getString("table"),
                    row,
                    ZonedTime.SCHEMA_NAME::equals,
                    "is a timetz, which is published as the same time in UTC, without its offset");
        } else if ("r".equals(change.getString(Envelope.FieldName.OPERATION))) {
            String table = source.getString("db") + "." + source.getString("table");
            if (!exactSnapshots
                    || overridden.contains(table)
                    || "incremental".equals(source.getString("snapshot"))) {
                reportOnce(
                        table,
                        row,
                        DATE,
                        "is copied in a way that loses dates with a zero month or day, if it has"
                                + " any; they need time.precision.mode=isostring, the default"
                                + " snapshot query, and a snapshot that is not incremental");
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // Debezium keeps a schema until its table changes
    private void reportOnce(String table, Schema row, Predicate<String> schemaName, String fault) {
        if (checked.put(table, row) == row) {
            return;
        }
        for (Field field : row.fields()) {
            Schema schema = field.schema();
            String name =
                    (schema.type() == Schema.Type.ARRAY ? schema.valueSchema() : schema).name();
            String column = "column " + field.name() + " of " + table;
            if (name != null && schemaName.test(name) && reported.add(column)) {
                report.accept(column + " " + fault);
            }
        }
    }
}
