// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import com.github.shyiko.mysql.binlog.event.EventHeaderV4;
import com.github.shyiko.mysql.binlog.event.QueryEventData;

import io.debezium.relational.ColumnFilterMode;
import io.debezium.relational.TableId;
import io.debezium.relational.Tables.ColumnNameFilter;
import io.debezium.relational.Tables.ColumnNameFilterFactory;
import io.debezium.relational.Tables.TableFilter;
import io.mortise.connector.debezium.client.Database;
import io.mortise.connector.debezium.client.TableDefinitions;
import io.mortise.connector.debezium.client.TableDefinitions.Definition;
import io.mortise.connector.debezium.source.Warnings.Warning;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * Finds the DDL of MySQL or MariaDB that changes rows of captured tables, and the columns whose
 * text Debezium decodes wrongly. The methods that begin with "on" are called on the thread of the
 * log's client, before Debezium handles the event; the others on the task's thread.
 */
final class BinlogDdl {
    /** The character sets in which Debezium's decoder changes or loses letters. */
    private static final Set<String> UNDECODABLE =
            Set.of(
                    "armscii8",
                    "big5",
                    "dec8",
                    "euckr",
                    "geostd8",
                    "hp8",
                    "keybcs2",
                    "koi8u",
                    "swe7");

    private static final String CHARSETS =
            """
            SELECT column_name, character_set_name FROM information_schema.columns
            WHERE table_schema = ? AND table_name = ? AND (data_type LIKE '%char' OR data_type LIKE '%text')\
            """;

    private final TableFilter captured;
    private final ColumnNameFilter columns;
    private final boolean mariaDb;
    private final Queue<Warning> found = new ConcurrentLinkedQueue<>();

    /** The tables whose rows have changed since the last DDL. */
    private final Set<TableId> changed = new HashSet<>();

    /** The definitions with which Debezium has last decoded the rows of each table. */
    private final Map<TableId, List<Definition>> used = new HashMap<>();

    /** The used definitions that have not been compared with the server's catalog yet. */
    private final Map<TableId, List<Definition>> unchecked = new ConcurrentHashMap<>();

    private volatile TableDefinitions definitions = (_, _) -> List.of();

    BinlogDdl(Map<String, String> settings, TableFilter captured) {
        this.captured = captured;
        String included = settings.get("column.include.list");
        columns =
                included == null
                        ? ColumnNameFilterFactory.createExcludeListFilter(
                                settings.get("column.exclude.list"), ColumnFilterMode.CATALOG)
                        : ColumnNameFilterFactory.createIncludeListFilter(
                                included, ColumnFilterMode.CATALOG);
        mariaDb = Database.MARIADB.connectorClass().equals(settings.get("connector.class"));
    }

    /** Must be called before the first event. */
    void use(TableDefinitions parsed) {
        definitions = parsed;
    }

    void onStatement(EventHeaderV4 header, QueryEventData query) {
        if (query.getSql().equals("BEGIN")) {
            return;
        }
        changed.clear();
        for (var change :
                AlterStatement.changes(query.getSql(), query.getDatabase(), definitions, columns)) {
            if (captured.isIncluded(change.table())) {
                // The log is read again from the last record, which may precede this statement.
                String key =
                        header.getTimestamp()
                                + " "
                                + header.getNextPosition()
                                + " "
                                + change.table()
                                + " "
                                + change.description();
                found.add(Warning.ofDdl(key, change.table(), change.description()));
            }
        }
    }

    void onRows(TableId table) {
        if (changed.add(table)) {
            List<Definition> current = definitions.columns(table.catalog(), table.table());
            if (!current.equals(used.put(table, current))) {
                unchecked.put(table, current);
            }
        }
    }

    /** Passes on the warnings that were found since the last call. */
    void drain(Consumer<Warning> report) {
        for (Warning warning = found.poll(); warning != null; warning = found.poll()) {
            report.accept(warning);
        }
    }

    boolean hasUncheckedTables() {
        return !unchecked.isEmpty();
    }

    /** Compares the character sets that Debezium has used with those of the server's catalog. */
    void checkCharsets(Connection database) throws SQLException {
        try (PreparedStatement select = database.prepareStatement(CHARSETS)) {
            for (var table : Map.copyOf(unchecked).entrySet()) {
                select.setString(1, table.getKey().catalog());
                select.setString(2, table.getKey().table());
                try (ResultSet rows = select.executeQuery()) {
                    while (rows.next()) {
                        for (Definition column : table.getValue()) {
                            if (column.name().equalsIgnoreCase(rows.getString(1))) {
                                checkCharset(table.getKey(), column, rows.getString(2));
                            }
                        }
                    }
                }
                unchecked.remove(table.getKey(), table.getValue());
            }
        }
    }

    private void checkCharset(TableId table, Definition column, String actual) {
        // Debezium assumes UTF-8 if it knows no character set, and ExactRows does for JSON.
        boolean utf8 =
                column.charset().isEmpty()
                        || column.charset().startsWith("utf8")
                        || column.type().equals("json");
        boolean same =
                actual.equals("ascii")
                        || (utf8 ? actual.startsWith("utf8") : actual.equals(column.charset()));
        boolean undecodable = UNDECODABLE.contains(actual) || (mariaDb && actual.equals("cp932"));
        if ((!same || undecodable)
                && columns.matches(table.catalog(), null, table.table(), column.name())) {
            String text =
                    "text in the changes of %s can be garbled, because Debezium %s its character set %s; run ALTER TABLE ... CONVERT TO CHARACTER SET utf8mb4, and start the connector once with snapshot.mode=always"
                            .formatted(
                                    table,
                                    undecodable ? "cannot decode" : "has not recognized",
                                    actual);
            found.add(new Warning(text, text));
        }
    }
}
