// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.binlog;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.relational.HistorizedRelationalDatabaseConnectorConfig;
import io.debezium.relational.HistorizedRelationalDatabaseSchema;
import io.debezium.relational.SystemVariables;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.relational.TableMappingStorage;
import io.debezium.relational.Tables;
import io.debezium.relational.ddl.DdlChanges;
import io.debezium.relational.ddl.DdlParser;
import io.debezium.relational.ddl.DdlParserListener.Event;
import io.debezium.relational.ddl.DdlParserListener.TableAlteredEvent;
import io.debezium.text.MultipleParsingExceptions;
import io.debezium.text.ParsingException;
import io.mortise.connector.debezium.client.DdlReader;
import io.mortise.connector.debezium.client.Fields;
import io.mortise.connector.debezium.client.JournalSchemaHistory;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Wraps Debezium's parser for the first copy, the binary log and the schema history. It corrects
 * the types of columns, and skips a statement that cannot be parsed unless it names a captured
 * table.
 *
 * <p>A skipped statement may have changed its tables, and they may be captured later, after a
 * rename or with other settings. Their definitions are therefore discarded, also in the history, so
 * that their rows stop the connector instead of being decoded with the wrong columns.
 */
final class CorrectingDdlParser implements DdlParser {
    private static final Logger LOG = LoggerFactory.getLogger(CorrectingDdlParser.class);

    private final DdlParser parser;
    private final DdlReader reader;
    private final HistorizedRelationalDatabaseConnectorConfig config;
    private final JournalSchemaHistory history;

    /** The converters of the captured tables, by {@link TableId}. */
    private final TableMappingStorage<?> converters;

    private String database = "";

    private CorrectingDdlParser(
            HistorizedRelationalDatabaseSchema schema,
            HistorizedRelationalDatabaseConnectorConfig config,
            DdlReader reader) {
        this.config = config;
        this.reader = reader;
        parser = (DdlParser) Objects.requireNonNull(Fields.read(schema, "ddlParser"));
        converters =
                (TableMappingStorage<?>)
                        Objects.requireNonNull(Fields.read(schema, "schemasByTableId", "storage"));
        history = (JournalSchemaHistory) schema.getSchemaHistory();
    }

    /** Replaces the parser of a schema that has not parsed or recovered anything yet. */
    static void install(Object schema, CommonConnectorConfig config, DdlReader reader) {
        var correcting =
                new CorrectingDdlParser(
                        (HistorizedRelationalDatabaseSchema) schema,
                        (HistorizedRelationalDatabaseConnectorConfig) config,
                        reader);
        Fields.write(schema, "ddlParser", correcting);
        // The history of an earlier release has uncorrected definitions.
        correcting.history.afterRecovery(CorrectingDdlParser::correctChangedTables);
    }

    @Override
    public DdlChanges parse(String sql, Tables tables) {
        try {
            DdlChanges changes = parseAnySpelling(sql, tables);
            changes.getEventsByDatabase(
                    (String _, List<Event> events) ->
                            events.forEach(it -> discardStaleConverters(it, tables)));
            return changes;
        } catch (ParsingException | MultipleParsingExceptions failure) {
            if (config.skipUnparseableDdlStatements()) {
                throw failure; // Debezium skips the statement, and keeps all definitions.
            }
            skip(sql, tables, failure);
            return new DdlChanges();
        } finally {
            correctChangedTables(tables);
        }
    }

    private DdlChanges parseAnySpelling(String sql, Tables tables) {
        RuntimeException first = null;
        for (String spelling : reader.spellings(sql)) {
            try {
                DdlChanges changes = parser.parse(spelling, tables);
                if (changes.isEmpty() && !spelling.equals(sql)) {
                    // Debezium stores the original text of a statement that yields no event.
                    storeInstead(sql, spelling);
                }
                return changes;
            } catch (ParsingException | MultipleParsingExceptions failure) {
                first = first == null ? failure : first;
                parser.parse("", tables); // Discards the events of the failed attempt.
            }
        }
        throw Objects.requireNonNull(first);
    }

    private void skip(String sql, Tables tables, RuntimeException failure) {
        List<TableId> named =
                reader.tables(sql, database).stream()
                        .map(it -> new TableId(it.database(), null, it.table()))
                        .toList();
        for (TableId table : named) {
            if (config.getTableFilters().dataCollectionFilter().isIncluded(table)) {
                LOG.warn("Cannot parse a statement on the captured table {}", table, failure);
                // No cause is attached, because the status shows only the innermost message.
                throw new ParsingException(
                        null,
                        "A DDL statement couldn't be parsed, and it names the captured table "
                                + table
                                + ": "
                                + sql);
            }
        }
        // The text is not logged, because a statement on accounts can contain a password.
        LOG.info(
                "Connector {} skips a statement that cannot be parsed and changes no captured"
                        + " table; it names the tables {}",
                config.getLogicalName(),
                named);
        named.forEach(tables::removeTable);
        storeInstead(sql, named.isEmpty() ? "" : drop(named));
    }

    private void storeInstead(String sql, String replacement) {
        if (!config.storeOnlyCapturedTables()) {
            history.substitute(database, sql, replacement);
        }
    }

    private static String drop(List<TableId> tables) {
        return tables.stream()
                .map(it -> quote(it.catalog()) + "." + quote(it.table()))
                .collect(Collectors.joining(", ", "DROP TABLE IF EXISTS ", ""));
    }

    private static String quote(String name) {
        return "`" + name.replace("`", "``") + "`";
    }

    /**
     * Debezium keeps the converters of a renamed table, and would use them for a table without a
     * definition that takes its name.
     */
    private void discardStaleConverters(Event event, Tables tables) {
        if (event instanceof TableAlteredEvent altered && altered.previousTableId() != null) {
            TableId old = altered.previousTableId();
            // The keys are in lower case if the server ignores the case of names.
            Stream.of(old, old.toLowercase(), altered.tableId(), altered.tableId().toLowercase())
                    .filter(it -> tables.forTable(it) == null)
                    .forEach(converters::remove);
        }
    }

    private static void correctChangedTables(Tables tables) {
        for (TableId id : tables.drainChanges()) {
            Table table = tables.forTable(id);
            if (table != null) {
                tables.overwriteTable(ColumnTypes.correct(table));
            }
        }
        tables.drainChanges();
    }

    @Override
    public void setCurrentDatabase(@Nullable String name) {
        database = Objects.toString(name, "");
        parser.setCurrentDatabase(name);
    }

    @Override
    public void setCurrentSchema(@Nullable String name) {
        database = Objects.toString(name, "");
        parser.setCurrentSchema(name);
    }

    @Override
    public SystemVariables systemVariables() {
        return parser.systemVariables();
    }
}
