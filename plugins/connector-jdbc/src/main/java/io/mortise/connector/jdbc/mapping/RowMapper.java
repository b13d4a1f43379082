// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;

import io.mortise.connector.jdbc.database.Column;
import io.mortise.connector.jdbc.database.Table;
import io.mortise.connector.jdbc.mapping.SinkSettings.KeyMode;
import io.mortise.mapping.KeyConflicts;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.FieldType;
import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Maps records whose values are JSON objects to rows of one table. Performs no I/O. */
public final class RowMapper {
    private static final int MAX_SHAPES = 1_000;
    private static final FieldType JSON_TEXT = FieldType.of(FieldType.Kind.JSON_TEXT);

    private final SinkSettings settings;
    private final Table table;
    private final Values values;
    private final KeyConflicts conflicts;

    private final List<String> keys;

    private final @Nullable Shape deletion;
    private final Map<BitSet, Shape> shapes = new HashMap<>();

    /**
     * Creates a mapper for a table.
     *
     * @throws RecordMappingException if pk.fields names a column that the table does not have
     */
    public RowMapper(SinkSettings settings, Table table, KeyConflicts conflicts)
            throws RecordMappingException {
        this.settings = settings;
        this.table = table;
        this.conflicts = conflicts;
        this.values = new Values(settings.round(), settings.zone());
        List<Column> columns = new ArrayList<>();
        for (String name : settings.keyColumns()) {
            Column column = table.column(name);
            if (column == null) {
                throw new RecordMappingException(
                        "table " + table.name() + " has no column '" + name + "' (pk.fields)");
            }
            columns.add(column);
        }
        this.keys = columns.stream().map(Column::name).toList();
        this.deletion =
                settings.deleteEnabled()
                        ? new Shape(table, columns, keys, Shape.Action.DELETE)
                        : null;
    }

    public Table table() {
        return table;
    }

    /** Returns the names of the key columns as the table spells them. */
    public List<String> keys() {
        return keys;
    }

    /**
     * Maps one record to a row.
     *
     * @throws RecordMappingException if the record is invalid; the message names the column and
     *     cause
     */
    public Row map(Document document) throws RecordMappingException {
        SinkRecord record = document.record();
        @Nullable Object[] found = new @Nullable Object[table.columns().size()];
        BitSet given = new BitSet(found.length);
        Map<String, JsonNode> keyParts =
                settings.keyMode() == KeyMode.RECORD_KEY ? document.key(settings) : Map.of();
        for (var part : keyParts.entrySet()) {
            int place = table.columnIndex(part.getKey());
            set(found, given, place, part.getValue(), document.type(part.getKey()));
        }
        JsonNode object = document.value();
        if (object == null) {
            return deletion(record, found);
        }
        for (var member : object.properties()) {
            member(found, given, document, keyParts, member.getKey(), member.getValue());
        }
        clearAbsent(document, found, given);
        for (String name : document.unchanged()) {
            if (table.columnIndex(name) >= 0) {
                return update(document, found, given);
            }
        }
        requireAll(given);
        if (given.isEmpty()) {
            throw new RecordMappingException("the record has no value for any column");
        }
        Shape shape = shapes.get(given);
        if (shape == null) {
            if (shapes.size() >= MAX_SHAPES) {
                shapes.clear();
            }
            shape = shape(given);
            shapes.put(given, shape);
        }
        List<@Nullable Object> row = new ArrayList<>(given.cardinality());
        for (int i = given.nextSetBit(0); i >= 0; i = given.nextSetBit(i + 1)) {
            row.add(found[i]);
        }
        return new Row(record, shape, row, key(found));
    }

    /**
     * Sets the columns of removed fields to NULL, and those of all missing fields if configured.
     */
    private void clearAbsent(Document document, @Nullable Object[] found, BitSet given)
            throws RecordMappingException {
        for (String name : document.types().removed()) {
            int place = table.columnIndex(name);
            if (settings.upsert() && place >= 0 && !given.get(place)) {
                set(found, given, place, NullNode.getInstance(), null);
            }
        }
        if (settings.missingFields().clears(document.types())) {
            List<Integer> unchanged =
                    document.unchanged().stream().map(table::columnIndex).toList();
            for (int i = given.nextClearBit(0); i < found.length; i = given.nextClearBit(i + 1)) {
                Column column = table.columns().get(i);
                if (!column.filledIn() && !unchanged.contains(i)) {
                    set(found, given, i, NullNode.getInstance(), null);
                }
            }
        }
    }

    private Shape shape(BitSet given) {
        List<Column> columns = given.stream().mapToObj(table.columns()::get).toList();
        return new Shape(table, columns, settings.upsert() ? keys : List.of(), Shape.Action.INSERT);
    }

    private void member(
            @Nullable Object[] found,
            BitSet given,
            Document document,
            Map<String, JsonNode> keyParts,
            String name,
            JsonNode value)
            throws RecordMappingException {
        int place = table.columnIndex(name);
        if (place < 0) {
            boolean untyped =
                    value.isNull() && (settings.createTables() || settings.evolveTables());
            if (!untyped && !settings.ignoreUnknownFields()) {
                throw new RecordMappingException(
                        "table "
                                + table.name()
                                + " has no column '"
                                + name
                                + "' (unknown.fields is reject)");
            }
        } else if (!given.get(place)) {
            Column column = table.columns().get(place);
            String repeating = document.repeating().get(name);
            if (repeating != null && column.kind() == Column.Kind.JSON) {
                set(found, given, place, TextNode.valueOf(repeating), JSON_TEXT);
            } else {
                if (repeating != null && !column.computed()) {
                    values.requireUniqueNames(column, repeating);
                }
                set(found, given, place, value, document.type(name));
            }
        } else if (!keys.contains(table.columns().get(place).name())) {
            throw new RecordMappingException(
                    "column '" + table.columns().get(place).name() + "' is given twice");
        } else if (!value.isNull() && !isInKey(keyParts, place, value)) {
            compareWithKey(document, place, found[place], name, value);
        }
    }

    /** Checks only that no field contradicts the record's key. The table may lack other columns. */
    public void checkKey(Document document) throws RecordMappingException {
        JsonNode object = document.value();
        if (object == null || settings.keyMode() != KeyMode.RECORD_KEY) {
            return;
        }
        Map<String, JsonNode> keyParts = document.key(settings);
        for (var part : keyParts.entrySet()) {
            int place = table.columnIndex(part.getKey());
            Column column = table.columns().get(place);
            for (var field : object.properties()) {
                JsonNode value = field.getValue();
                if (table.columnIndex(field.getKey()) == place
                        && !column.computed()
                        && !value.isNull()
                        && !isInKey(keyParts, place, value)) {
                    Object key =
                            values.convert(column, part.getValue(), document.type(part.getKey()));
                    compareWithKey(document, place, key, field.getKey(), value);
                }
            }
        }
    }

    /** A field that its column cannot store also contradicts the key. */
    private void compareWithKey(
            Document document, int place, @Nullable Object key, String name, JsonNode value)
            throws RecordMappingException {
        try {
            requireSameAsKey(table.columns().get(place), key, value, document.type(name));
        } catch (RecordMappingException conflict) {
            conflicts.handle(document.record(), conflict);
        }
    }

    /** Returns true if the key's part for the field's column holds the field's value. */
    private boolean isInKey(Map<String, JsonNode> keyParts, int place, JsonNode value) {
        for (var part : keyParts.entrySet()) {
            if (table.columnIndex(part.getKey()) == place) {
                return holds(part.getValue(), ExtendedJson.unwrap(value));
            }
        }
        return false;
    }

    /**
     * Returns true if a key is the value, its text or its JSON text, or has such a field as
     * Debezium's key for a document has.
     */
    private static boolean holds(JsonNode given, JsonNode value) {
        JsonNode key = ExtendedJson.unwrap(given);
        if (key.equals(value)
                || (key.isValueNode()
                        && value.isValueNode()
                        && key.asText().equals(value.asText()))) {
            return true;
        }
        if (key.isTextual()) {
            JsonNode parsed = Document.parseOrNull(key.textValue());
            return parsed != null && holds(parsed, value);
        }
        return key.isObject() && key.valueStream().anyMatch(part -> holds(part, value));
    }

    /** Rejects a field whose column already has another value from the key. */
    private void requireSameAsKey(
            Column column, @Nullable Object key, JsonNode field, @Nullable FieldType type)
            throws RecordMappingException {
        boolean comparable = column.kind() != Column.Kind.TEXT || field.isTextual();
        if (comparable && same(column, key, values.convert(column, field, type))) {
            return;
        }
        throw new RecordMappingException(
                settings.keyMode() == KeyMode.RECORD_KEY
                        ? "the record's key and its value differ in column '"
                                + column.name()
                                + "'; set pk.mode=record_value to use the value's, or rename or"
                                + " exclude the field with ReplaceField"
                        : "column '" + column.name() + "' is given twice");
    }

    private static boolean same(Column column, @Nullable Object one, @Nullable Object other) {
        if (Objects.deepEquals(one, other)) {
            return true;
        }
        if (!(one instanceof String first && other instanceof String second)) {
            return false;
        }
        try {
            return column.kind() == Column.Kind.DECIMAL
                    ? new BigDecimal(first).compareTo(new BigDecimal(second)) == 0
                    : column.type().equals("uuid") && first.equalsIgnoreCase(second);
        } catch (NumberFormatException notFinite) {
            return false;
        }
    }

    /** Maps an update that lacks unchanged values, and therefore cannot create the row. */
    private Row update(Document document, @Nullable Object[] found, BitSet given)
            throws RecordMappingException {
        if (!settings.upsert()) {
            throw new RecordMappingException(
                    "the update does not contain the unchanged values of "
                            + document.unchanged()
                            + "; use insert.mode=upsert, or set REPLICA IDENTITY FULL on the source"
                            + " table");
        }
        List<Integer> keyPlaces = keys.stream().map(table::columnIndex).toList();
        List<Integer> places =
                Stream.concat(
                                given.stream().boxed().filter(it -> !keyPlaces.contains(it)),
                                keyPlaces.stream())
                        .toList();
        var shape =
                new Shape(
                        table,
                        places.stream().map(table.columns()::get).toList(),
                        keys,
                        Shape.Action.UPDATE);
        return new Row(
                document.record(),
                shape,
                places.stream().map(it -> found[it]).toList(),
                key(found));
    }

    private void set(
            @Nullable Object[] found,
            BitSet given,
            int place,
            JsonNode value,
            @Nullable FieldType type)
            throws RecordMappingException {
        Column column = table.columns().get(place);
        if (!column.computed()) {
            found[place] = values.convert(column, value, type);
            given.set(place);
        }
    }

    private Row deletion(SinkRecord record, @Nullable Object[] found)
            throws RecordMappingException {
        if (deletion == null) {
            throw new RecordMappingException(
                    "the record has no value (a tombstone) and delete.enabled is false");
        }
        List<Object> key = key(found);
        return new Row(
                record,
                deletion,
                keys.stream().map(name -> found[table.columnIndex(name)]).toList(),
                key);
    }

    /** Returns the key values in a form that can be compared with {@code equals}. */
    private List<Object> key(@Nullable Object[] found) throws RecordMappingException {
        List<Object> key = new ArrayList<>(keys.size());
        for (String name : keys) {
            Object part = found[table.columnIndex(name)];
            if (part == null) {
                throw new RecordMappingException(
                        "'" + name + "' of pk.fields is missing in the " + where() + ", or null");
            }
            key.add(part instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : part);
        }
        return key;
    }

    private String where() {
        return settings.keyMode() == KeyMode.RECORD_KEY ? "record's key" : "value";
    }

    private void requireAll(BitSet given) throws RecordMappingException {
        List<Column> columns = table.columns();
        for (int i = given.nextClearBit(0); i < columns.size(); i = given.nextClearBit(i + 1)) {
            Column column = columns.get(i);
            if (!column.nullable() && !column.filledIn()) {
                throw new RecordMappingException(
                        "column '" + column.name() + "' must not be NULL, and the record lacks it");
            }
        }
    }
}
