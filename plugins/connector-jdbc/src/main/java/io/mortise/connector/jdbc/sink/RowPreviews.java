// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.sink;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.connector.jdbc.database.Database;
import io.mortise.connector.jdbc.mapping.Document;
import io.mortise.connector.jdbc.mapping.Row;
import io.mortise.connector.jdbc.mapping.RowMapper;
import io.mortise.connector.jdbc.mapping.SinkSettings;
import io.mortise.drivers.Drivers;
import io.mortise.mapping.KeyConflicts;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.RecordPreview;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.TaskContext;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Shows the rows that a sink would write. Reads only the definitions of tables. */
public final class RowPreviews {
    private static final Logger LOG = LoggerFactory.getLogger(RowPreviews.class);

    private final SinkSettings settings;
    private final Tables tables;
    private final FieldTypes.Reader types = new FieldTypes.Reader();

    private RowPreviews(Database database, SinkSettings settings, KeyConflicts conflicts) {
        this.settings = settings;
        this.tables = new Tables(database, settings, conflicts);
    }

    /** Returns one preview for each record. */
    public static List<RecordPreview> of(
            Drivers drivers, TaskContext context, List<SinkRecord> records)
            throws RetriableException {
        SinkSettings settings = SinkSettings.of(context.settings());
        Database database;
        try {
            database = settings.connection().open(drivers);
        } catch (SQLException e) {
            throw settings.connection().refused(e);
        }
        try (database) {
            var rows = new RowPreviews(database, settings, new KeyConflicts(context, LOG::debug));
            List<RecordPreview> previews = new ArrayList<>();
            for (SinkRecord record : records) {
                try {
                    previews.add(rows.preview(record));
                } catch (RecordMappingException e) {
                    previews.add(RecordPreview.rejected(String.valueOf(e.getMessage())));
                }
            }
            return previews;
        } catch (SQLException e) {
            throw Database.translated(database.dialect(), "cannot look up the tables", e);
        }
    }

    private RecordPreview preview(SinkRecord record) throws SQLException, RecordMappingException {
        Document document = Document.of(record, types.read(record.headers()), settings);
        tables.open(record.origin());
        String table = settings.tableFor(record.origin());
        String insert = settings.upsert() ? "upsert" : "insert";
        ObjectNode content = JsonNodeFactory.instance.objectNode();
        TableChanges.Change change = tables.needed(document);
        if (change != null) {
            tables.checkKey(document);
            content.setAll(document.members(settings));
            return new RecordPreview(
                    insert,
                    table,
                    content.toString(),
                    "values are not checked against the columns, because the sink would first run: "
                            + change.sql());
        }
        if (tables.deletesFromMissingTable(document)) {
            return RecordPreview.skipped(
                    "the table does not exist yet, so it has no row to delete");
        }
        RowMapper mapper = tables.mapper(record.origin());
        if (mapper == null) {
            return RecordPreview.rejected(
                    "the table does not exist yet, and a tombstone cannot create it");
        }
        Row row = mapper.map(document);
        for (int i = 0; i < row.values().size(); i++) {
            content.putPOJO(row.shape().columns().get(i).name(), row.values().get(i));
        }
        String action =
                switch (row.shape().action()) {
                    case INSERT -> insert;
                    case UPDATE -> "update";
                    case DELETE -> "delete";
                };
        return new RecordPreview(action, table, content.toString(), "");
    }
}
