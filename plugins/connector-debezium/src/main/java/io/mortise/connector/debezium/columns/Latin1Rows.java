// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.columns;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.event.DeleteRowsEventData;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventData;
import com.github.shyiko.mysql.binlog.event.QueryEventData;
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

import java.io.Serializable;
import java.nio.charset.Charset;
import java.sql.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decodes the {@code latin1} text in the rows of a binary log before Debezium does. Debezium uses
 * windows-1252, which lacks five of the bytes; they are common in columns that hold UTF-8. A
 * converter cannot do this, because Debezium would encode the values of a snapshot for it with the
 * same character set. Runs on the thread of the log's client.
 */
public final class Latin1Rows implements BinaryLogClient.EventListener {
    private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");
    private static final char REPLACEMENT = '\uFFFD';
    private static final Set<Integer> TEXT =
            Set.of(Types.CHAR, Types.VARCHAR, Types.LONGVARCHAR, Types.CLOB);

    private final RelationalDatabaseSchema schema;

    /** The tables of the current transaction, by their number in the log. */
    private final Map<Long, Table> tables = new HashMap<>();

    /**
     * @param schema the task's {@link RelationalDatabaseSchema}, a class that the caller's loader
     *     does not share
     */
    public Latin1Rows(Object schema) {
        this.schema = (RelationalDatabaseSchema) schema;
    }

    @Override
    public void onEvent(Event event) {
        EventData data = event.getData();
        switch (data instanceof EventDataWrapper wrapper ? wrapper.getInternal() : data) {
            case TableMapEventData map ->
                    tables.compute(
                            map.getTableId(),
                            (_, _) ->
                                    schema.tableFor(
                                            new TableId(map.getDatabase(), null, map.getTable())));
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

    private void decode(long tableNumber, Serializable[] row) {
        Table table = tables.get(tableNumber);
        if (table == null || table.columns().size() != row.length) {
            return;
        }
        List<Column> columns = table.columns();
        for (int i = 0; i < row.length; i++) {
            Column column = columns.get(i);
            if (row[i] instanceof byte[] bytes
                    && "latin1".equalsIgnoreCase(column.charsetName())
                    && TEXT.contains(column.jdbcType())) {
                row[i] = decode(bytes);
            }
        }
    }

    /** The server maps each byte that windows-1252 lacks to the code point of the same number. */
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
