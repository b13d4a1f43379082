// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.columns;

import io.debezium.connector.postgresql.PgOid;
import io.debezium.connector.postgresql.PostgresValueConverter;
import io.debezium.connector.postgresql.UnchangedToastedReplicationMessageColumn;
import io.debezium.data.SpecialValueDecimal;
import io.debezium.relational.ValueConverterProvider;
import io.debezium.spi.converter.CustomConverter;
import io.debezium.spi.converter.RelationalColumn;
import io.debezium.time.IsoDate;
import io.debezium.time.IsoTime;
import io.debezium.time.IsoTimestamp;
import io.debezium.time.ZonedTimestamp;
import io.mortise.spi.connector.FieldType;
import io.mortise.spi.connector.FieldType.Kind;

import org.apache.kafka.connect.data.SchemaBuilder;
import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** Converts the columns of PostgreSQL whose values Debezium would change or leave out. */
public final class PostgresColumns implements CustomConverter<SchemaBuilder, RelationalColumn> {
    private static final int MAX_PRECISION = 1_000;
    private static final int MICROSECONDS = 6;

    /** Types without a JDBC equivalent for which Debezium has a representation. */
    private static final Set<Integer> KNOWN =
            Set.of(
                    PgOid.JSON,
                    PgOid.JSONB_OID,
                    PgOid.UUID,
                    PgOid.INTERVAL,
                    PgOid.POINT,
                    PgOid.VARBIT);

    private static final Set<String> KNOWN_EXTENSIONS =
            Set.of("geometry", "geography", "hstore", "ltree", "vector", "halfvec", "sparsevec");

    private static final Set<Object> INFINITY =
            Set.of(
                    PostgresValueConverter.POSITIVE_INFINITY_TIMESTAMP,
                    PostgresValueConverter.POSITIVE_INFINITY_INSTANT,
                    PostgresValueConverter.POSITIVE_INFINITY_OFFSET_DATE_TIME);
    private static final Set<Object> MINUS_INFINITY =
            Set.of(
                    PostgresValueConverter.NEGATIVE_INFINITY_TIMESTAMP,
                    PostgresValueConverter.NEGATIVE_INFINITY_INSTANT,
                    PostgresValueConverter.NEGATIVE_INFINITY_OFFSET_DATE_TIME);

    private ColumnModes modes = ColumnModes.of(Map.of());
    private @Nullable Supplier<ValueConverterProvider> debezium;

    /**
     * A conversion. Debezium writes {@code zero} for the NOT NULL columns that the log omits from a
     * deleted row.
     */
    private record Mapping(SchemaBuilder schema, String zero, Function<Object, String> convert) {}

    @Override
    public void configure(Properties settings) {
        modes = ColumnModes.of(settings);
        debezium = ValueConverters.of(settings);
    }

    @Override
    public void converterFor(
            RelationalColumn column, ConverterRegistration<SchemaBuilder> registration) {
        Mapping mapping = column.jdbcType() == Types.ARRAY ? array(column) : scalar(column);
        if (mapping != null) {
            register(column, mapping, registration);
        } else if (column.jdbcType() == Types.ARRAY) {
            ValueConverterProvider converters = Objects.requireNonNull(debezium).get();
            if (!SchemaArrays.register(column, modes.placeholder(), converters, registration)
                    && modes.unknownAsText()) {
                register(
                        column,
                        new Mapping(SchemaBuilder.string(), "{}", Object::toString),
                        registration);
            }
        }
    }

    private void register(
            RelationalColumn column,
            Mapping mapping,
            ConverterRegistration<SchemaBuilder> registration) {
        registration.register(
                mapping.schema,
                value -> {
                    if (value == null) {
                        return column.isOptional() ? null : mapping.zero;
                    }
                    return UnchangedToastedReplicationMessageColumn.isUnchangedToastedValue(value)
                            ? modes.placeholder()
                            : mapping.convert.apply(value);
                });
    }

    private @Nullable Mapping scalar(RelationalColumn column) {
        int type = column.nativeType();
        if (type == PgOid.NUMERIC || type == PgOid.MONEY) {
            return modes.literals() && modes.exactDecimals()
                    ? new Mapping(
                            ColumnSchemas.literal(decimal(column)), "0", PostgresColumns::number)
                    : null;
        }
        boolean bits = type == PgOid.VARBIT || (type == PgOid.BIT && column.length().orElse(1) > 1);
        boolean other =
                (column.jdbcType() == Types.OTHER || column.jdbcType() == Types.STRUCT)
                        && !KNOWN.contains(type)
                        && !KNOWN_EXTENSIONS.contains(typeName(column));
        if ((bits && modes.literals()) || (other && modes.unknownAsText())) {
            return new Mapping(SchemaBuilder.string(), "", PostgresColumns::text);
        }
        return modes.isoTimes() ? temporal(column) : null;
    }

    /** In a snapshot, the driver returns a domain over hstore as a map. The log has its text. */
    private static String text(Object value) {
        return value instanceof Map<?, ?> pairs ? PostgresText.hstore(pairs) : value.toString();
    }

    private static @Nullable Mapping temporal(RelationalColumn column) {
        return switch (column.nativeType()) {
            case PgOid.DATE ->
                    new Mapping(
                            IsoDate.builder(),
                            "1970-01-01Z",
                            it ->
                                    it instanceof String text
                                            ? PostgresText.local(text)
                                            : IsoDate.toIsoString(it, null));
            case PgOid.TIME ->
                    new Mapping(
                            IsoTime.builder(),
                            "00:00:00Z",
                            it ->
                                    it instanceof String text
                                            ? PostgresText.time(text)
                                            : IsoTime.toIsoString(it, false));
            case PgOid.TIMESTAMP ->
                    new Mapping(
                            IsoTimestamp.builder(),
                            "1970-01-01T00:00:00Z",
                            PostgresColumns::localTimestamp);
            case PgOid.TIMESTAMPTZ ->
                    new Mapping(
                            ZonedTimestamp.builder(),
                            "1970-01-01T00:00:00Z",
                            it -> instant(it, column.scale().orElse(MICROSECONDS)));
            default -> null;
        };
    }

    private static String localTimestamp(Object value) {
        if (value instanceof String text) {
            return PostgresText.local(text);
        }
        return finite(
                value,
                it ->
                        IsoTimestamp.toIsoString(
                                it instanceof Timestamp stamp ? stamp.toLocalDateTime() : it,
                                null));
    }

    private static String instant(Object value, int digits) {
        if (value instanceof String text) {
            return PostgresText.instant(text, digits);
        }
        return finite(
                value,
                it -> {
                    Instant time =
                            it instanceof Timestamp stamp
                                    ? stamp.toInstant()
                                    : ((OffsetDateTime) it).toInstant();
                    return ZonedTimestamp.toIsoString(time.atZone(ZoneOffset.UTC), null, digits);
                });
    }

    /** Converts a timestamp unless it is one of Debezium's markers for infinity. */
    private static String finite(Object value, Function<Object, String> convert) {
        if (INFINITY.contains(value)) {
            return "infinity";
        }
        return MINUS_INFINITY.contains(value) ? "-infinity" : convert.apply(value);
    }

    private static String number(Object value) {
        return value instanceof SpecialValueDecimal number
                ? number.getDecimalValue()
                        .map(BigDecimal::toString)
                        .orElseGet(() -> PostgresText.number(Double.toString(number.toDouble())))
                : value.toString();
    }

    private static FieldType decimal(RelationalColumn column) {
        int precision = column.length().orElse(0);
        return precision > MAX_PRECISION
                ? FieldType.of(Kind.DECIMAL)
                : FieldType.decimal(precision, column.scale().orElse(0));
    }

    /** Returns the name of the type, or of an array's elements, without a schema. */
    private static String typeName(RelationalColumn column) {
        return column.typeName().replace("\"", "").replaceFirst("^(.*\\.)?_?", "");
    }

    private @Nullable Mapping array(RelationalColumn column) {
        Kind kind = elementKind(column.nativeType());
        boolean converted =
                switch (kind) {
                    case DECIMAL -> modes.exactDecimals();
                    case BYTES -> modes.base64();
                    case DATE, TIME, LOCAL_TIMESTAMP -> modes.isoTimes();
                    default -> !KNOWN_EXTENSIONS.contains(typeName(column));
                };
        if (!modes.literals() || !converted) {
            return null;
        }
        char separator = typeName(column).equals("box") ? ';' : ',';
        return new Mapping(
                ColumnSchemas.literal(FieldType.of(kind).asArray()),
                "[]",
                it -> PostgresText.array(it.toString(), separator, text -> element(kind, text)));
    }

    private static Kind elementKind(int arrayType) {
        return switch (arrayType) {
            case PgOid.BOOL_ARRAY -> Kind.BOOLEAN;
            case PgOid.INT2_ARRAY, PgOid.INT4_ARRAY -> Kind.INT32;
            case PgOid.INT8_ARRAY, PgOid.OID_ARRAY -> Kind.INT64;
            case PgOid.FLOAT4_ARRAY -> Kind.FLOAT32;
            case PgOid.FLOAT8_ARRAY -> Kind.FLOAT64;
            case PgOid.NUMERIC_ARRAY -> Kind.DECIMAL;
            case PgOid.BYTEA_ARRAY -> Kind.BYTES;
            case PgOid.UUID_ARRAY -> Kind.UUID;
            case PgOid.DATE_ARRAY -> Kind.DATE;
            case PgOid.TIME_ARRAY -> Kind.TIME;
            case PgOid.TIMESTAMP_ARRAY -> Kind.LOCAL_TIMESTAMP;
            case PgOid.TIMESTAMPTZ_ARRAY -> Kind.TIMESTAMP;
            case PgOid.JSON_ARRAY, PgOid.JSONB_ARRAY -> Kind.JSON_TEXT;
            default -> Kind.STRING;
        };
    }

    private static String element(Kind kind, String text) {
        return switch (kind) {
            case BOOLEAN -> Boolean.toString(text.equals("t"));
            case INT32, INT64, FLOAT32, FLOAT64, DECIMAL -> PostgresText.number(text);
            case BYTES -> PostgresText.quoted(PostgresText.base64(text));
            case DATE, LOCAL_TIMESTAMP -> PostgresText.quoted(PostgresText.local(text));
            case TIME -> PostgresText.quoted(PostgresText.time(text));
            case TIMESTAMP -> PostgresText.quoted(PostgresText.instant(text, MICROSECONDS));
            default -> PostgresText.quoted(text);
        };
    }
}
