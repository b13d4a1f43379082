// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.columns;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.event.DeleteRowsEventData;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventData;
import com.github.shyiko.mysql.binlog.event.QueryEventData;
import com.github.shyiko.mysql.binlog.event.RotateEventData;
import com.github.shyiko.mysql.binlog.event.TableMapEventData;
import com.github.shyiko.mysql.binlog.event.TransactionPayloadEventData;
import com.github.shyiko.mysql.binlog.event.UpdateRowsEventData;
import com.github.shyiko.mysql.binlog.event.WriteRowsEventData;
import com.github.shyiko.mysql.binlog.event.XidEventData;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer.EventDataWrapper;

import io.debezium.relational.Column;
import io.debezium.relational.RelationalDatabaseSchema;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.mortise.connector.debezium.client.Database;
import io.mortise.connector.debezium.client.TableDefinitions;

import java.io.Serializable;
import java.nio.charset.Charset;
import java.sql.Types;
import java.time.LocalDateTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decodes the values in the rows of a binary log that Debezium would change: {@code latin1} text,
 * labels with escapes, numbers and times inside JSON, and dates with a zero part. A converter
 * cannot do this, because it sees neither a column's labels nor the original bytes. Runs on the
 * thread of the log's client, ahead of Debezium's listener.
 */
public final class ExactRows implements BinaryLogClient.EventListener, TableDefinitions {
    private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");
    private static final char REPLACEMENT = '\uFFFD';
    private static final Set<Integer> TEXT =
            Set.of(Types.CHAR, Types.VARCHAR, Types.LONGVARCHAR, Types.CLOB);

    private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\(.)|''|\"\"");

    private final RelationalDatabaseSchema schema;
    private final BinaryLogClient client;
    private final ColumnModes modes;
    private final Consumer<String> report;
    private final Consumer<String> lose;

    /** MariaDB logs JSON as text, which looks like the binary form if it begins with a newline. */
    private final boolean jsonIsText;

    /** The captured tables of the current transaction, by their number in the log. */
    private final Map<Long, Table> tables = new HashMap<>();

    /** The columns that have been reported. Each captured column is here at most once. */
    private final Set<List<Object>> reported = new HashSet<>();

    /**
     * @param schema the task's {@link RelationalDatabaseSchema}, a class that the caller's loader
     *     does not share
     * @param report called with the reason, once for each column, if a value may not be exact
     * @param lose called likewise if a value is known to be wrong
     */
    public ExactRows(
            Object schema,
            BinaryLogClient client,
            Map<String, String> settings,
            Consumer<String> report,
            Consumer<String> lose) {
        this.lose = lose;
        this.schema = (RelationalDatabaseSchema) schema;
        this.client = client;
        this.modes = ColumnModes.of(settings);
        this.report = report;
        jsonIsText = Database.MARIADB.connectorClass().equals(settings.get("connector.class"));
    }

    @Override
    public void onEvent(Event event) {
        EventData data = event.getData();
        switch (data instanceof EventDataWrapper wrapper ? wrapper.getInternal() : data) {
            // The server begins each connection with this event.
            case RotateEventData _ -> ZeroDates.install(client);
            case TableMapEventData map -> {
                var id = new TableId(map.getDatabase(), null, map.getTable());
                tables.compute(
                        map.getTableId(),
                        (_, _) -> schema.schemaFor(id) == null ? null : schema.tableFor(id));
            }
            case WriteRowsEventData rows ->
                    rows.getRows().forEach(row -> decode(rows.getTableId(), row));
            case DeleteRowsEventData rows ->
                    rows.getRows().forEach(row -> decode(rows.getTableId(), row));
            case UpdateRowsEventData rows -> {
                for (var change : rows.getRows()) {
                    decode(rows.getTableId(), change.getKey());
                    decode(rows.getTableId(), change.getValue());
                }
            }
            case TransactionPayloadEventData compressed ->
                    compressed.getUncompressedEvents().forEach(this::onEvent);
            case XidEventData _, QueryEventData _ -> tables.clear();
            case null, default -> {}
        }
    }

    @Override
    public List<Definition> columns(String database, String name) {
        Table table = schema.tableFor(new TableId(database, null, name));
        return table == null ? List.of() : table.columns().stream().map(ExactRows::define).toList();
    }

    private static Definition define(Column column) {
        String type = column.typeName().toLowerCase(Locale.ROOT).replaceFirst(" .*", "");
        return new Definition(
                column.name(),
                type,
                type.contains("time") ? Math.max(0, column.length()) : column.scale().orElse(0),
                Objects.toString(column.charsetName(), "").toLowerCase(Locale.ROOT));
    }

    private void decode(long tableNumber, Serializable[] row) {
        Table table = tables.get(tableNumber);
        if (table == null || table.columns().size() != row.length) {
            return;
        }
        List<Column> columns = table.columns();
        for (int i = 0; i < row.length; i++) {
            Column column = columns.get(i);
            if (row[i] instanceof byte[] bytes) {
                if (column.typeName().equalsIgnoreCase("JSON")) {
                    row[i] = jsonIsText ? new String(bytes, UTF_8) : BinaryJson.decode(bytes);
                } else if ("latin1".equalsIgnoreCase(column.charsetName())
                        && TEXT.contains(column.jdbcType())) {
                    row[i] = decode(bytes);
                }
            } else if (row[i] instanceof InvalidDate && !modes.isoTimes()) {
                row[i] = null;
                reportOnce(
                        lose,
                        table,
                        column,
                        "has a date with a zero month or day, or another invalid date, which is"
                                + " published as null, or as a default if the column is NOT NULL;"
                                + " time.precision.mode=isostring keeps such dates");
            } else if (row[i] instanceof Float single && column.jdbcType() == Types.DOUBLE) {
                // A REAL that was declared with sql_mode=REAL_AS_FLOAT. Widening would add digits.
                row[i] = Double.valueOf(single.toString());
            } else if (row[i] instanceof LocalDateTime && column.jdbcType() == Types.DATE) {
                reportOnce(
                        lose,
                        table,
                        column,
                        "is published without its time, because it was declared as DATE with"
                                + " sql_mode=ORACLE; declare it as DATETIME");
            } else if (row[i] instanceof Number number && hasLabels(column)) {
                row[i] = labels(table, column, number.longValue());
            }
        }
    }

    private static boolean hasLabels(Column column) {
        return column.enumValues() != null && !column.enumValues().isEmpty();
    }

    /** The log has the position of an enum's label, counted from 1, and a bit mask for a set. */
    private String labels(Table table, Column column, long value) {
        List<String> literals = column.enumValues();
        var labels = new StringJoiner(",");
        if (column.typeName().regionMatches(true, 0, "SET", 0, 3)) {
            for (long rest = value; rest != 0; rest &= rest - 1) {
                int index = Long.numberOfTrailingZeros(rest);
                if (index < literals.size()) {
                    labels.add(unquote(literals.get(index)));
                }
            }
        } else if (value > 0 && value <= literals.size()) {
            labels.add(unquote(literals.get((int) value - 1)));
        }
        String text = labels.toString();
        if (text.contains("?")) {
            reportOnce(
                    report,
                    table,
                    column,
                    "has a label with a question mark, which is also how the server describes an"
                            + " emoji; if the label has one, its changes are published with the"
                            + " question mark: make the column a varchar");
        }
        return text;
    }

    /** Returns the label that a string literal defines. The server drops trailing spaces. */
    private static String unquote(String literal) {
        char quote = literal.isEmpty() ? ' ' : literal.charAt(0);
        if (quote != '\'' && quote != '"') {
            return literal;
        }
        int end = literal.length() - 1;
        while (literal.charAt(end - 1) == ' ') {
            end--;
        }
        return ESCAPE.matcher(literal.substring(1, end))
                .replaceAll(escape -> Matcher.quoteReplacement(unescape(escape.group(), quote)));
    }

    private static String unescape(String escape, char quote) {
        if (escape.charAt(0) != '\\') {
            return escape.charAt(0) == quote ? escape.substring(1) : escape;
        }
        return switch (escape.charAt(1)) {
            case '0' -> "\0";
            case 'b' -> "\b";
            case 'n' -> "\n";
            case 'r' -> "\r";
            case 't' -> "\t";
            case 'Z' -> "\032";
            case '%', '_' -> escape;
            default -> escape.substring(1);
        };
    }

    private void reportOnce(Consumer<String> receiver, Table table, Column column, String fault) {
        if (reported.add(List.of(table.id(), column.name()))) {
            receiver.accept("column " + column.name() + " of " + table.id() + " " + fault);
        }
    }

    /**
     * Decodes {@code latin1}. Debezium uses windows-1252, which lacks five of the bytes; the server
     * maps each of these to the code point of the same number.
     */
    private static String decode(byte[] bytes) {
        String text = new String(bytes, WINDOWS_1252);
        if (text.indexOf(REPLACEMENT) < 0) {
            return text;
        }
        char[] characters = text.toCharArray();
        for (int i = 0; i < characters.length; i++) {
            if (characters[i] == REPLACEMENT) {
                characters[i] = (char) Byte.toUnsignedInt(bytes[i]);
            }
        }
        return new String(characters);
    }
}
