// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.sink;

import io.mortise.connector.jdbc.database.Database;
import io.mortise.connector.jdbc.database.Table;
import io.mortise.connector.jdbc.mapping.Document;
import io.mortise.connector.jdbc.mapping.RowMapper;
import io.mortise.connector.jdbc.mapping.SinkSettings;
import io.mortise.mapping.KeyConflicts;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Caches the definition and row mapper of the table for each topic of a sink. */
final class Tables {
    private final Database database;
    private final SinkSettings settings;
    private final TableChanges changes;
    private final KeyConflicts conflicts;

    /** The row mappers by topic. */
    private final Map<String, RowMapper> mappers = new HashMap<>();

    Tables(Database database, SinkSettings settings, KeyConflicts conflicts) {
        this.database = database;
        this.settings = settings;
        this.conflicts = conflicts;
        this.changes = new TableChanges(database, settings);
    }

    /**
     * Loads the definition of a topic's table unless it is cached. The transaction must be empty.
     */
    void open(String topic) throws SQLException {
        if (mappers.containsKey(topic)) {
            return;
        }
        String name = settings.tableFor(topic);
        Table table = database.describe(name);
        if (table != null) {
            mappers.put(topic, mapper(table));
        } else if (!settings.createTables()) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE,
                    "table "
                            + name
                            + " does not exist for this user; create it or set auto.create=true,"
                            + " then restart the connector"
                            + settings.schemaHint(name));
        }
    }

    private RowMapper mapper(Table table) {
        RowMapper mapper;
        try {
            mapper = new RowMapper(settings, table, conflicts);
        } catch (RecordMappingException e) {
            throw new RefusedException(Reason.INVALID_CONFIG, String.valueOf(e.getMessage()));
        }
        if (settings.upsert() && !table.isUnique(mapper.keys())) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "table "
                            + table.name()
                            + " has no primary key or unique index of "
                            + String.join(", ", settings.keyColumns())
                            + " alone (pk.fields), which an upsert requires; create one, or"
                            + " set insert.mode=insert");
        }
        return mapper;
    }

    /** Returns the row mapper for a topic, or null if its table has not been created yet. */
    @Nullable RowMapper mapper(String topic) {
        return mappers.get(topic);
    }

    /** Returns true if a record deletes a row of a table that has not been created yet. */
    boolean deletesFromMissingTable(Document document) {
        return document.value() == null
                && settings.deleteEnabled()
                && !mappers.containsKey(document.record().origin());
    }

    /** Returns the schema change that a record requires, or null if none is needed or allowed. */
    TableChanges.@Nullable Change needed(Document document) throws RecordMappingException {
        String topic = document.record().origin();
        RowMapper mapper = mappers.get(topic);
        return changes.needed(
                document, settings.tableFor(topic), mapper == null ? null : mapper.table());
    }

    /** Checks that no field contradicts a record's key, also if its table does not exist yet. */
    void checkKey(Document document) throws RecordMappingException {
        if (settings.keyMode() != SinkSettings.KeyMode.RECORD_KEY) {
            return;
        }
        String topic = document.record().origin();
        RowMapper mapper = mappers.get(topic);
        if (mapper == null) {
            var planned =
                    new Table(
                            settings.tableFor(topic),
                            changes.plannedKeyColumns(document),
                            List.of(),
                            false);
            mapper = new RowMapper(settings, planned, conflicts);
        }
        mapper.checkKey(document);
    }

    /** Changes the table of a topic; the transaction must be empty. */
    void change(String topic, TableChanges.Change change)
            throws SQLException, RecordMappingException {
        RowMapper mapper = mappers.get(topic);
        Table before = mapper == null ? null : mapper.table();
        mappers.put(topic, mapper(changes.make(change, settings.tableFor(topic), before)));
    }

    /**
     * Reloads the definition of a topic's table. The transaction must be empty.
     *
     * @return true if the table's columns have changed
     */
    boolean reload(String topic) throws SQLException {
        RowMapper mapper = mappers.get(topic);
        Table now = database.describe(settings.tableFor(topic));
        if (now == null || (mapper != null && mapper.table().columns().equals(now.columns()))) {
            return false;
        }
        mappers.put(topic, mapper(now));
        return true;
    }
}
