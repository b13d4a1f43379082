// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.sink;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.jdbc.database.Column;
import io.mortise.connector.jdbc.database.Column.Kind;
import io.mortise.connector.jdbc.database.Database;
import io.mortise.connector.jdbc.database.Dialect;
import io.mortise.connector.jdbc.database.Table;
import io.mortise.connector.jdbc.mapping.Document;
import io.mortise.connector.jdbc.mapping.FloatingPoint;
import io.mortise.connector.jdbc.mapping.SinkSettings;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.FieldType;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.math.BigDecimal;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Creates tables and adds columns for new fields, if the settings allow it. Nothing is dropped. The
 * only type changes widen an integer column for a larger integer or a fraction, provided that all
 * stored values remain exact.
 */
final class TableChanges {
    private static final Logger LOG = LoggerFactory.getLogger(TableChanges.class);
    private static final int LONG_BITS = 64;
    private static final int MICROSECOND_DIGITS = 6;

    /** PostgreSQL cuts longer names silently. */
    private static final int LONGEST_NAME_BYTES = 63;

    /** The SQLSTATEs for a duplicate or reserved column name, and for too many columns. */
    private static final Set<String> REFUSED_COLUMNS = Set.of("42701", "42S21", "54011");

    /** 2^53, above which a double cannot represent every integer. */
    private static final String MAX_EXACT = "9007199254740992";

    private final Database database;
    private final Dialect dialect;
    private final SinkSettings settings;

    TableChanges(Database database, SinkSettings settings) {
        this.database = database;
        this.dialect = database.dialect();
        this.settings = settings;
    }

    /**
     * A schema change that is required before a record can be written.
     *
     * @param widened the integer columns that become doubles
     */
    record Change(String sql, List<String> widened) {}

    /** Returns the schema change that a record requires, or null if none is needed or allowed. */
    @Nullable Change needed(Document document, String name, @Nullable Table table)
            throws RecordMappingException {
        boolean allowed = table == null ? settings.createTables() : settings.evolveTables();
        if (!allowed || document.value() == null) {
            return null;
        }
        Map<String, JsonNode> members = document.members(settings);
        List<String> changes = new ArrayList<>();
        List<String> widened = new ArrayList<>();
        for (var member : members.entrySet()) {
            JsonNode value = member.getValue();
            FieldType declared = document.type(member.getKey());
            if (value.isNull() && declared == null) {
                continue; // no column type can be inferred from null
            }
            boolean key = settings.keyColumns().contains(member.getKey());
            Column column = table == null ? null : table.column(member.getKey());

            if (column == null) {
                requireLegal(member.getKey());
                String type = dialect.type(declared == null ? typeOf(value) : declared, key);
                String definition = dialect.quoted(member.getKey()) + " " + type;
                changes.add(table == null ? definition : "ADD COLUMN " + definition);
            } else if (needsBigint(column, value)) {
                FieldType bigint = FieldType.of(FieldType.Kind.INT64);
                changes.add(dialect.retype(column, dialect.type(bigint, key)));
            } else if (widens(column, value)) {
                FieldType wider =
                        declared != null && declared.kind() == FieldType.Kind.DECIMAL
                                ? FieldType.of(declared.kind())
                                : typeOf(value);
                changes.add(dialect.retype(column, dialect.type(wider, key)));
                if (wider.kind() == FieldType.Kind.FLOAT64) {
                    widened.add(column.name());
                }
            }
        }
        if (changes.isEmpty() && table != null) {
            return null;
        }
        if (table != null) {
            return new Change(
                    "ALTER TABLE " + dialect.quotedTable(name) + " " + String.join(", ", changes),
                    widened);
        }
        if (changes.isEmpty()) {
            throw new RecordMappingException("the value has no field from which to create a table");
        }
        for (String key : settings.keyColumns()) {
            if (members.entrySet().stream()
                    .noneMatch(
                            it -> it.getKey().equalsIgnoreCase(key) && !it.getValue().isNull())) {
                throw new RecordMappingException(
                        "the record lacks the field '" + key + "', which pk.fields names");
            }
        }
        if (settings.upsert()) {
            changes.add(
                    "PRIMARY KEY ("
                            + String.join(
                                    ", ",
                                    settings.keyColumns().stream().map(dialect::quoted).toList())
                            + ")");
        }
        String sql =
                "CREATE TABLE "
                        + dialect.quotedTable(name)
                        + " ("
                        + String.join(", ", changes)
                        + ")"
                        + dialect.tableOptions();
        return new Change(sql, widened);
    }

    /** Returns the key columns of the table that a record would create, without length limits. */
    List<Column> plannedKeyColumns(Document document) throws RecordMappingException {
        List<Column> columns = new ArrayList<>();
        for (var member : document.members(settings).entrySet()) {
            String name = member.getKey();
            if (settings.keyColumns().contains(name)) {
                FieldType declared = document.type(name);
                FieldType type = declared == null ? typeOf(member.getValue()) : declared;
                Kind kind = type.array() ? Kind.JSON : kindOf(type);
                columns.add(
                        new Column(
                                name,
                                kind,
                                dialect.type(type, true),
                                kind == Kind.INTEGER ? LONG_BITS : 0,
                                MICROSECOND_DIGITS,
                                /* unsigned= */ false,
                                List.of(),
                                /* nullable= */ false,
                                /* filledIn= */ false,
                                /* computed= */ false,
                                Column.Characters.EXACT,
                                ""));
            }
        }
        return columns;
    }

    private static Kind kindOf(FieldType type) {
        return switch (type.kind()) {
            case BOOLEAN -> Kind.BOOLEAN;
            case INT32, INT64 -> Kind.INTEGER;
            case DECIMAL -> Kind.DECIMAL;
            case FLOAT32 -> Kind.SINGLE;
            case FLOAT64 -> Kind.DOUBLE;
            case BYTES -> Kind.BYTES;
            case DATE -> Kind.DATE;
            case TIME -> Kind.TIME;
            case LOCAL_TIMESTAMP -> Kind.LOCAL_TIMESTAMP;
            case TIMESTAMP -> Kind.TIMESTAMP;
            case JSON, JSON_TEXT -> Kind.JSON;
            default -> Kind.TEXT;
        };
    }

    private static void requireLegal(String column) throws RecordMappingException {
        if (column.isEmpty()
                || column.getBytes(UTF_8).length > LONGEST_NAME_BYTES
                || column.endsWith(" ")
                || column.codePoints().anyMatch(it -> it == 0 || !Character.isBmpCodePoint(it))) {
            throw new RecordMappingException(
                    "a field name is not a valid column name, which must have 1 to "
                            + LONGEST_NAME_BYTES
                            + " bytes, no NUL, no emoji and no trailing space");
        }
    }

    /** Infers the type of a field for which the source declares none. */
    private FieldType typeOf(JsonNode value) {
        if (value.isBoolean()) {
            return FieldType.of(FieldType.Kind.BOOLEAN);
        }
        if (value.isIntegralNumber()) {
            return value.canConvertToLong()
                    ? FieldType.of(FieldType.Kind.INT64)
                    : dialect.largeInteger();
        }
        if (value.isNumber()) {
            return FieldType.of(
                    FloatingPoint.fitsDouble(value.decimalValue())
                            ? FieldType.Kind.FLOAT64
                            : FieldType.Kind.DECIMAL);
        }
        return FieldType.of(value.isContainerNode() ? FieldType.Kind.JSON : FieldType.Kind.STRING);
    }

    /**
     * Returns true if an integer exceeds a column that may become a bigint. MySQL would drop the
     * default of a changed column.
     */
    private static boolean needsBigint(Column column, JsonNode value) {
        return column.kind() == Kind.INTEGER
                && column.size() == Integer.SIZE
                && !column.unsigned()
                && !column.filledIn()
                && value.isIntegralNumber()
                && value.canConvertToLong()
                && !value.canConvertToInt();
    }

    /** Returns true if the value has a fraction and the column is a bigint that may be widened. */
    private boolean widens(Column column, JsonNode value) {
        return column.kind() == Kind.INTEGER
                && column.size() == LONG_BITS
                && !column.unsigned()
                && column.nullable()
                && !column.filledIn()
                && !settings.keyColumns().contains(column.name())
                && value.isNumber()
                && value.decimalValue().stripTrailingZeros().scale() > 0;
    }

    /**
     * Applies a schema change and returns the new definition. The transaction must be empty.
     *
     * @throws RecordMappingException if the change would alter stored values, or the database
     *     rejects the new columns
     */
    Table make(Change change, String name, @Nullable Table before)
            throws SQLException, RecordMappingException {
        database.markTransaction();
        try (Statement statement = database.connection().createStatement()) {
            for (String column : change.widened()) {
                requireExact(statement, name, column);
            }
            statement.execute(change.sql());
            database.connection().commit();
            LOG.info("Changed a table: {}", change.sql());
        } catch (SQLException e) {
            database.connection().rollback();
            Table after = database.describe(name);
            if (after != null && (before == null || !before.columns().equals(after.columns()))) {
                return after; // another task changed the table first
            }
            if (REFUSED_COLUMNS.contains(String.valueOf(e.getSQLState()))) {
                throw new RecordMappingException(
                        "cannot create columns for the record's fields: " + Database.text(e));
            }
            String hint = before == null ? settings.schemaHint(name) : "";
            throw hint.isEmpty()
                    ? e
                    : new SQLException(e.getMessage() + hint, e.getSQLState(), e.getErrorCode(), e);
        }
        Table made = database.describe(name);
        if (made == null) {
            throw new SQLException(
                    "table " + name + " no longer exists after it was created or altered");
        }
        return made;
    }

    private void requireExact(Statement statement, String table, String column)
            throws SQLException, RecordMappingException {
        String sql =
                "SELECT 1 FROM "
                        + dialect.quotedTable(table)
                        + " WHERE "
                        + dialect.quoted(column)
                        + " NOT BETWEEN -"
                        + MAX_EXACT
                        + " AND "
                        + MAX_EXACT
                        + " LIMIT 1";
        try (ResultSet rows = statement.executeQuery(sql)) {
            if (rows.next()) {
                throw notWidened(column);
            }
        }
    }

    /** Refuses a change that would round an integer of a record that is not stored yet. */
    static void requireExact(Change change, Document document, SinkSettings settings)
            throws RecordMappingException {
        for (var member : document.members(settings).entrySet()) {
            JsonNode value = member.getValue();
            if (value.isNumber()
                    && value.decimalValue().abs().compareTo(new BigDecimal(MAX_EXACT)) > 0
                    && change.widened().stream().anyMatch(member.getKey()::equalsIgnoreCase)) {
                throw notWidened(member.getKey());
            }
        }
    }

    private static RecordMappingException notWidened(String column) {
        return new RecordMappingException(
                "column '"
                        + column
                        + "' contains integers that a double cannot hold, so it cannot"
                        + " be widened to store a fraction");
    }
}
