// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.relational.TableId;
import io.mortise.connector.debezium.mapping.OffsetText;
import io.mortise.connector.debezium.source.Warnings.Warning;
import io.mortise.spi.connector.Journal;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds the DDL that has changed rows of captured tables. PostgreSQL does not log DDL, so the
 * catalog is compared with its last state, which a journal keeps across restarts. Not thread-safe.
 */
final class PostgresDdl {
    /**
     * The logged tables and partitions, each with the root of its hierarchy. A partition that was
     * not created in the transaction that attached it may have brought rows.
     */
    private static final String RELATIONS =
            """
            WITH RECURSIVE tree(id, root) AS (
                SELECT oid, oid FROM pg_class WHERE relkind IN ('r', 'p') AND relpersistence = 'p' AND NOT relispartition
                UNION ALL SELECT inhrelid, root FROM tree JOIN pg_inherits ON inhparent = id
                  JOIN pg_class c ON c.oid = inhrelid AND relispartition)
            SELECT id, n.nspname, c.relname, rn.nspname, r.relname, c.relfilenode,
              EXISTS (SELECT FROM pg_inherits i JOIN pg_attribute a ON attrelid = inhrelid AND attname = 'ctid'
                      WHERE inhrelid = id AND id <> root AND NOT i.xmin = a.xmin)
            FROM tree JOIN pg_class c ON c.oid = id JOIN pg_namespace n ON n.oid = c.relnamespace
              JOIN pg_class r ON r.oid = root JOIN pg_namespace rn ON rn.oid = r.relnamespace
            WHERE c.relkind = 'r'\
            """;

    private static final String COLUMNS =
            """
            SELECT attrelid, attnum, attname, atttypid, a.xmin::text, atthasmissing
            FROM pg_attribute a WHERE attrelid = ANY(?::oid[]) AND attnum > 0 AND NOT attisdropped\
            """;

    private static final int ENTRY_LENGTH = 100_000;

    private final PostgresConnectorConfig config;
    private final Journal journal;
    private final Map<Long, Relation> known = new HashMap<>();

    /**
     * A table or a partition.
     *
     * @param table the captured table to which the rows belong
     * @param file changes when the rows are rewritten or truncated
     * @param columns the columns by their number, which a rename keeps
     */
    private record Relation(
            TableId table,
            boolean partition,
            boolean attached,
            long file,
            Map<String, Column> columns) {}

    /**
     * @param version the transaction that last altered the column
     * @param filled whether rows from before the column was added show a default
     */
    private record Column(String name, long type, String version, boolean filled) {}

    PostgresDdl(Map<String, String> settings, Journal journal) {
        this.config = new PostgresConnectorConfig(Configuration.from(settings));
        this.journal = journal;
        journal.read(entry -> restore(OffsetText.parse(new String(entry, UTF_8))));
    }

    /** Reports the changes since the last check, and then stores the current state. */
    void check(Consumer<Warning> report) throws SQLException {
        Set<Long> excluded = new HashSet<>();
        Map<Long, Relation> current = read(excluded);
        Set<TableId> tablesBefore = tables(known);
        Set<TableId> tablesNow = tables(current);
        Set<Warning> found = new LinkedHashSet<>();
        Map<String, Object> entry = new HashMap<>();
        Set<Long> ids = new LinkedHashSet<>(known.keySet());
        ids.addAll(current.keySet());
        for (Long id : ids) {
            Relation before = known.get(id);
            Relation now = current.get(id);
            if (Objects.equals(before, now)) {
                continue;
            }
            entry.put(id.toString(), now == null ? List.of() : stored(now));
            if (before != null && now != null && before.table.equals(now.table)) {
                compare(before, now, change -> found.add(Warning.ofDdl("", now.table, change)));
                continue;
            }
            if (before != null
                    && (before.partition
                            ? isIncluded(before.table)
                            : tablesNow.contains(before.table))) {
                String change =
                        before.partition
                                ? "a partition was dropped or detached"
                                : "it was replaced";
                found.add(Warning.ofDdl("", before.table, change));
            } else if (before != null
                    && isIncluded(before.table)
                    && (now != null || excluded.contains(id))) {
                found.add(
                        Warning.ofDdl(
                                "", before.table, "it was renamed or attached to another table"));
            }
            if (now != null && now.attached && tablesBefore.contains(now.table)) {
                found.add(Warning.ofDdl("", now.table, "a table was attached as a partition"));
            }
        }
        found.forEach(report);
        store(entry);
        known.clear();
        known.putAll(current);
    }

    /** Appends few entries, because each is flushed, and keeps each below the size of a record. */
    private void store(Map<String, Object> changes) {
        Map<String, Object> entry = new HashMap<>();
        int length = 0;
        for (var rest = changes.entrySet().iterator(); rest.hasNext(); ) {
            var change = rest.next();
            entry.put(change.getKey(), change.getValue());
            length += change.getValue().toString().length();
            if (length > ENTRY_LENGTH || !rest.hasNext()) {
                journal.append(OffsetText.of(entry).getBytes(UTF_8));
                entry.clear();
                length = 0;
            }
        }
    }

    private static Set<TableId> tables(Map<Long, Relation> relations) {
        return Set.copyOf(relations.values().stream().map(Relation::table).toList());
    }

    private void compare(Relation before, Relation now, Consumer<String> report) {
        boolean rewritten = before.file != now.file;
        boolean explained = false;
        for (var numbered : now.columns.entrySet()) {
            Column column = numbered.getValue();
            Column old = before.columns.get(numbered.getKey());
            // Every rewrite also alters the columns that were filled, by storing their defaults.
            boolean converted =
                    rewritten
                            && old != null
                            && (old.type != column.type
                                    || (!old.filled && !old.version.equals(column.version)));
            boolean added = old == null && (column.filled || rewritten);
            explained |= converted || added;
            if (old != null && !old.name.equals(column.name) && isIncluded(now.table, old)) {
                report.accept("column " + old.name + " was renamed to " + column.name);
            } else if (converted && isIncluded(now.table, column)) {
                report.accept("column " + column.name + " was converted");
            } else if (added && isIncluded(now.table, column)) {
                report.accept("column " + column.name + " was added with a value");
            }
        }
        before.columns.forEach(
                (number, old) -> {
                    if (!now.columns.containsKey(number) && isIncluded(now.table, old)) {
                        report.accept("column " + old.name + " was dropped");
                    }
                });
        if (rewritten && !explained && now.partition) {
            report.accept("a partition was truncated or rewritten");
        }
    }

    private boolean isIncluded(TableId table) {
        return config.getTableFilters().dataCollectionFilter().isIncluded(table);
    }

    private boolean isIncluded(TableId table, Column column) {
        return config.getColumnFilter().matches(null, table.schema(), table.table(), column.name);
    }

    /**
     * Reads both queries from one snapshot, so that a rewrite is seen together with its cause.
     *
     * @param excluded receives the ids of the tables that are not captured
     */
    private Map<Long, Relation> read(Set<Long> excluded) throws SQLException {
        Map<Long, Relation> relations = new HashMap<>();
        try (var database =
                new PostgresConnection(
                        config.getJdbcConfig(), PostgresConnection.CONNECTION_GENERAL)) {
            database.setAutoCommit(false);
            database.connection().setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            database.query(RELATIONS, rows -> addRelations(rows, relations, excluded));
            String ids = relations.keySet().toString().replace('[', '{').replace(']', '}');
            // PostgreSQL 10 lacks atthasmissing, and rewrites the table for every default instead.
            int version = database.connection().getMetaData().getDatabaseMajorVersion();
            database.prepareQuery(
                    version > 10 ? COLUMNS : COLUMNS.replace("atthasmissing", "false"),
                    select -> select.setString(1, ids),
                    rows -> addColumns(rows, relations));
            database.commit();
        }
        return relations;
    }

    private void addRelations(ResultSet rows, Map<Long, Relation> relations, Set<Long> excluded)
            throws SQLException {
        while (rows.next()) {
            var own = new TableId(null, rows.getString(2), rows.getString(3));
            var root = new TableId(null, rows.getString(4), rows.getString(5));
            TableId table = isIncluded(root) ? root : own;
            if (isIncluded(table)) {
                boolean partition = !table.equals(own);
                relations.put(
                        rows.getLong(1),
                        new Relation(
                                table,
                                partition,
                                partition && rows.getBoolean(7),
                                rows.getLong(6),
                                new HashMap<>()));
            } else {
                excluded.add(rows.getLong(1));
            }
        }
    }

    private static void addColumns(ResultSet rows, Map<Long, Relation> relations)
            throws SQLException {
        while (rows.next()) {
            var column =
                    new Column(
                            rows.getString(3),
                            rows.getLong(4),
                            rows.getString(5),
                            rows.getBoolean(6));
            Objects.requireNonNull(relations.get(rows.getLong(1)))
                    .columns
                    .put(rows.getString(2), column);
        }
    }

    private static List<Object> stored(Relation relation) {
        Map<String, Object> columns = new HashMap<>();
        relation.columns.forEach(
                (number, it) ->
                        columns.put(number, List.of(it.name, it.type, it.version, it.filled)));
        return List.of(
                relation.table.schema(),
                relation.table.table(),
                relation.partition,
                relation.attached,
                relation.file,
                columns);
    }

    /** Applies a journal entry, which maps ids to {@link #stored} relations or to empty lists. */
    private void restore(Map<String, Object> entry) {
        entry.forEach(
                (id, stored) -> {
                    if (stored instanceof List<?> fields && !fields.isEmpty()) {
                        known.put(Long.valueOf(id), relation(fields));
                    } else {
                        known.remove(Long.valueOf(id));
                    }
                });
    }

    private static Relation relation(List<?> fields) {
        Map<String, Column> columns = new HashMap<>();
        for (var numbered : ((Map<?, ?>) fields.get(5)).entrySet()) {
            var it = (List<?>) numbered.getValue();
            columns.put(
                    (String) numbered.getKey(),
                    new Column(
                            (String) it.get(0),
                            (Long) it.get(1),
                            (String) it.get(2),
                            (Boolean) it.get(3)));
        }
        return new Relation(
                new TableId(null, (String) fields.get(0), (String) fields.get(1)),
                (Boolean) fields.get(2),
                (Boolean) fields.get(3),
                (Long) fields.get(4),
                columns);
    }
}
