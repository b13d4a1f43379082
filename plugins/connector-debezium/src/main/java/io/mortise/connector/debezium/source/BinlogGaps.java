// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventData;
import com.github.shyiko.mysql.binlog.event.EventHeaderV4;
import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.QueryEventData;
import com.github.shyiko.mysql.binlog.event.TableMapEventData;
import com.github.shyiko.mysql.binlog.event.TransactionPayloadEventData;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer.EventDataWrapper;

import io.debezium.config.Configuration;
import io.debezium.relational.RelationalTableFilters;
import io.debezium.relational.TableId;
import io.debezium.relational.Tables.TableFilter;
import io.mortise.connector.debezium.source.Warnings.Loss;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Finds the changes in the binary log of MySQL or MariaDB that Debezium ignores, so that the task
 * can report them. Events arrive on the thread of the log's client; {@link #drain} may be called by
 * any thread.
 */
final class BinlogGaps implements BinaryLogClient.EventListener {
    /** Limits the distinct reasons that wait for one poll, and the places of each. */
    private static final int MAX_REASONS = 100;

    private static final Set<String> SYSTEM_DATABASES =
            Set.of("mysql", "sys", "performance_schema", "information_schema");

    /** Exists since MySQL 9.6, which logs the effects of foreign keys unless it is on. */
    private static final String NATIVE_FOREIGN_KEYS =
            "SHOW GLOBAL VARIABLES LIKE 'innodb_native_foreign_keys'";

    private static final String CASCADING_TABLES =
            """
            SELECT DISTINCT constraint_schema, table_name FROM information_schema.referential_constraints
            WHERE delete_rule IN ('CASCADE', 'SET NULL') OR update_rule IN ('CASCADE', 'SET NULL')\
            """;

    private static final int MAX_NAMED = 10;

    private final TableFilter captured;
    private final BinlogDdl ddl;

    /** The captured tables of the statement whose row events are being read. */
    private final List<TableId> tables = new ArrayList<>();

    private final Set<String> reasons = new LinkedHashSet<>();

    /** The places of the losses that wait for a poll, by their text. */
    private final Map<String, Set<String>> losses = new LinkedHashMap<>();

    private final BiPredicate<String, String> isKnown;

    /** The header of the last event that was not nested in another. */
    private @Nullable EventHeaderV4 header;

    private boolean afterTableMap;

    /** The predicate is true for the text and place of a loss that has been reported before. */
    BinlogGaps(Map<String, String> settings, BiPredicate<String, String> isKnown) {
        this.isKnown = isKnown;
        captured =
                new RelationalTableFilters(
                                Configuration.from(settings),
                                table -> !SYSTEM_DATABASES.contains(table.catalog()),
                                TableId::toString,
                                true)
                        .dataCollectionFilter();
        ddl = new BinlogDdl(settings, captured);
    }

    BinlogDdl ddl() {
        return ddl;
    }

    /**
     * Reports the captured tables whose rows a foreign key can change without a trace in the log.
     */
    void checkForeignKeys(Connection database) throws SQLException {
        List<TableId> cascading = new ArrayList<>();
        try (Statement statement = database.createStatement()) {
            try (ResultSet variable = statement.executeQuery(NATIVE_FOREIGN_KEYS)) {
                if (variable.next() && variable.getString(2).equalsIgnoreCase("OFF")) {
                    return;
                }
            }
            try (ResultSet rows = statement.executeQuery(CASCADING_TABLES)) {
                while (rows.next() && cascading.size() < MAX_NAMED) {
                    var table = new TableId(rows.getString(1), null, rows.getString(2));
                    if (captured.isIncluded(table)) {
                        cascading.add(table);
                    }
                }
            }
        }
        if (!cascading.isEmpty()) {
            report(
                    "the rows of "
                            + cascading
                            + " that a foreign key changes with CASCADE or SET NULL are not"
                            + " captured, because the server does not log them; give the copies the"
                            + " same foreign keys");
        }
    }

    @Override
    public void onEvent(Event event) {
        header = event.getHeader();
        check(event);
    }

    private void check(Event event) {
        EventType type = event.getHeader().getEventType();
        EventData data = event.getData();
        switch (data instanceof EventDataWrapper wrapper ? wrapper.getInternal() : data) {
            case TableMapEventData map -> {
                if (!afterTableMap) {
                    tables.clear();
                }
                var table = new TableId(map.getDatabase(), null, map.getTable());
                if (captured.isIncluded(table)) {
                    tables.add(table);
                    ddl.onRows(table);
                }
            }
            case TransactionPayloadEventData compressed ->
                    compressed.getUncompressedEvents().forEach(this::check);
            case QueryEventData query -> {
                tables.clear();
                checkStatement(query);
                ddl.onStatement(event.getHeader(), query);
            }
            case null, default -> checkRows(type);
        }
        afterTableMap = type == EventType.TABLE_MAP;
    }

    private void checkRows(EventType type) {
        if (type == EventType.XID) {
            tables.clear();
        } else if (type == EventType.EXECUTE_LOAD_QUERY) {
            report(
                    "a LOAD DATA was logged as a statement; if it filled a captured table, those"
                            + " rows are not captured: every session needs binlog_format=ROW");
        } else if (type == EventType.PARTIAL_UPDATE_ROWS_EVENT && !tables.isEmpty()) {
            lose(
                    "an update of "
                            + tables
                            + " is not captured, because it was logged with"
                            + " binlog_row_value_options=PARTIAL_JSON; clear that option");
        } else if (type == EventType.UNKNOWN && !tables.isEmpty()) {
            lose(
                    "a change of "
                            + tables
                            + " is not captured, because its event in the binary log cannot be"
                            + " read; with MariaDB, turn log_bin_compress off");
        }
    }

    private void checkStatement(QueryEventData query) {
        Set<TableId> named = StatementTables.of(query.getSql(), query.getDatabase());
        List<TableId> affected =
                named.stream().filter(captured::isIncluded).limit(MAX_NAMED).toList();
        if (!affected.isEmpty()) {
            lose(
                    (named.size() == 1
                                    ? "a change of " + affected.getFirst()
                                    : "an update or deletion that joins " + affected)
                            + " is not captured, because it was logged as a statement; every"
                            + " session needs binlog_format=ROW");
        } else if (query.getSql().toUpperCase(Locale.ROOT).startsWith("XA ROLLBACK")) {
            report(
                    "a prepared XA transaction was rolled back; if it changed captured tables,"
                            + " those changes are already published");
        }
    }

    private void lose(String text) {
        EventHeaderV4 current = Objects.requireNonNull(header);
        lose(text, current.getTimestamp() + " " + current.getNextPosition());
    }

    /** Reports values that are published wrongly for as long as their cause lasts. */
    void loseValues(String text) {
        lose(text, "");
    }

    /** A loss beyond the limits is found again, because the others stop the task before it. */
    private synchronized void lose(String text, String place) {
        if (!isKnown.test(text, place)
                && (losses.size() < MAX_REASONS || losses.containsKey(text))) {
            Set<String> places = losses.computeIfAbsent(text, _ -> new HashSet<>());
            if (places.size() < MAX_REASONS) {
                places.add(place);
            }
        }
    }

    /** Returns the losses that were found since the last call. */
    synchronized List<Loss> drainLosses() {
        List<Loss> found =
                losses.entrySet().stream().map(it -> new Loss(it.getKey(), it.getValue())).toList();
        losses.clear();
        return found;
    }

    synchronized void report(String reason) {
        if (reasons.size() < MAX_REASONS) {
            reasons.add(reason);
        }
    }

    /** Returns the distinct reasons that were found since the last call. */
    synchronized List<String> drain() {
        List<String> found = List.copyOf(reasons);
        reasons.clear();
        return found;
    }
}
