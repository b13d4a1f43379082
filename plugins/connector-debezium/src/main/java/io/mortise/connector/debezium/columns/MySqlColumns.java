// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.columns;

import io.debezium.data.Uuid;
import io.debezium.spi.converter.CustomConverter;
import io.debezium.spi.converter.RelationalColumn;
import io.debezium.time.IsoDate;
import io.debezium.time.IsoTime;
import io.debezium.time.IsoTimestamp;
import io.debezium.time.ZonedTimestamp;
import io.mortise.spi.connector.FieldType;
import io.mortise.spi.connector.FieldType.Kind;

import org.apache.kafka.connect.data.SchemaBuilder;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Year;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Function;

/** Converts the columns of MySQL and MariaDB whose values Debezium would change. */
public final class MySqlColumns implements CustomConverter<SchemaBuilder, RelationalColumn> {
    private static final int UNSIGNED_LONG_DIGITS = 20;

    /** The binary log stores a year as an offset from this one, and the year 0 as offset 0. */
    private static final int BASE_YEAR = 1900;

    private ColumnModes modes = ColumnModes.of(Map.of());

    @Override
    public void configure(Properties settings) {
        modes = ColumnModes.of(settings);
    }

    @Override
    public void converterFor(
            RelationalColumn column, ConverterRegistration<SchemaBuilder> registration) {
        String type = column.typeName().toUpperCase(Locale.ROOT);
        if (modes.isoTimes()) {
            switch (type) {
                case "DATE" ->
                        registration.register(
                                IsoDate.builder(),
                                converter(column, InvalidDate.ZERO.text(), MySqlColumns::date));
                case "DATETIME" ->
                        registration.register(
                                IsoTimestamp.builder(),
                                converter(column, zeroDatetime(column), MySqlColumns::datetime));
                case "TIMESTAMP" ->
                        registration.register(
                                ZonedTimestamp.builder(),
                                converter(
                                        column,
                                        zeroDatetime(column) + "Z",
                                        it -> timestamp(it, column)));
                case "TIME" ->
                        registration.register(
                                ColumnSchemas.typed(IsoTime.builder(), Kind.DURATION),
                                converter(column, "00:00:00Z", MySqlColumns::time));
                default -> {}
            }
        }
        if (type.equals("UUID")) {
            registration.register(
                    Uuid.builder(),
                    converter(column, new UUID(0, 0).toString(), MySqlColumns::uuid));
        }
        if (!modes.literals()) {
            return;
        }
        int length = column.length().orElse(1);
        if (type.equals("BIT") && length > 1) {
            registration.register(
                    ColumnSchemas.literal(
                            length < Long.SIZE
                                    ? FieldType.of(Kind.INT64)
                                    : FieldType.decimal(UNSIGNED_LONG_DIGITS, 0)),
                    converter(column, "0", MySqlColumns::bits));
        } else if (type.equals("YEAR")) {
            registration.register(
                    ColumnSchemas.literal(FieldType.of(Kind.INT32)),
                    converter(column, "0", MySqlColumns::year));
        } else if (column.jdbcType() == Types.BOOLEAN) {
            registration.register(
                    ColumnSchemas.literal(FieldType.of(Kind.BOOLEAN)),
                    converter(column, "false", MySqlColumns::flag));
        }
    }

    /**
     * Debezium's own snapshot queries read a zero date as null, so null in a NOT NULL column means
     * {@code zero}. A string that ends with Z is a default value that Debezium has already
     * converted.
     */
    private static Converter converter(
            RelationalColumn column, String zero, Function<Object, String> convert) {
        String absent = column.isOptional() ? null : zero;
        return value ->
                switch (value) {
                    case null -> absent;
                    case String converted when converted.endsWith("Z") -> converted;
                    case InvalidDate invalid -> invalid.text();
                    default -> convert.apply(value);
                };
    }

    private static String zeroDatetime(RelationalColumn column) {
        return InvalidDate.ZERO.atTime(LocalTime.MIDNIGHT, column.length().orElse(0)).text();
    }

    /** A string comes from {@link ExactSnapshotQuery}, and is kept if it is not a valid date. */
    private static String date(Object value) {
        if (!(value instanceof String selected)) {
            return IsoDate.toIsoString(value, null);
        }
        String text = selected.replace("T", "");
        try {
            return date(LocalDate.parse(text));
        } catch (DateTimeParseException _) {
            return text;
        }
    }

    /** A string comes from {@link ExactSnapshotQuery}, and is kept if it is not a valid date. */
    private static String datetime(Object value) {
        if (!(value instanceof String selected)) {
            return IsoTimestamp.toIsoString(
                    value instanceof Timestamp stamp ? stamp.toLocalDateTime() : value, null);
        }
        String text = selected.replace(' ', 'T');
        try {
            return datetime(LocalDateTime.parse(text));
        } catch (DateTimeParseException _) {
            return text;
        }
    }

    /** A number is the seconds since 1970, as {@link ExactSnapshotQuery} selects them. */
    private static String timestamp(Object value, RelationalColumn column) {
        if (value instanceof Number seconds) {
            long nanos = new BigDecimal(seconds.toString()).movePointRight(9).longValueExact();
            return timestamp(Instant.ofEpochSecond(0, nanos).atZone(ZoneOffset.UTC), column);
        }
        return value instanceof ZonedDateTime time && time.toInstant().equals(Instant.EPOCH)
                ? zeroDatetime(column) + "Z"
                : ZonedTimestamp.toIsoString(
                        value, ZoneOffset.UTC, null, column.length().orElse(-1));
    }

    private static String time(Object value) {
        if (!(value instanceof Duration duration)) {
            return IsoTime.toIsoString(value, false);
        }
        // Debezium decodes the fraction with floating point, which can be off by a nanosecond.
        Duration size = duration.abs().plusNanos(1).truncatedTo(ChronoUnit.MICROS);
        String clock = DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.MIDNIGHT.plus(size));
        return !duration.isNegative() && size.toDays() == 0
                ? clock + "Z"
                : String.format(
                        Locale.ROOT,
                        "%s%02d%s",
                        duration.isNegative() ? "-" : "",
                        size.toHours(),
                        clock.substring(2));
    }

    /** MariaDB's binary log omits trailing zero bytes, and Debezium would add them at the front. */
    private static String uuid(Object value) {
        if (value instanceof byte[] bytes) {
            ByteBuffer padded = ByteBuffer.wrap(Arrays.copyOf(bytes, 2 * Long.BYTES));
            return new UUID(padded.getLong(), padded.getLong()).toString();
        }
        return value.toString();
    }

    private static String bits(Object value) {
        return switch (value) {
            case BitSet bits -> bits.isEmpty() ? "0" : Long.toUnsignedString(bits.toLongArray()[0]);
            case byte[] bigEndian -> new BigInteger(1, bigEndian).toString();
            default -> value.toString();
        };
    }

    private static String year(Object value) {
        return switch (value) {
            case Year year when year.getValue() == BASE_YEAR -> "0";
            case java.sql.Date date -> Integer.toString(date.toLocalDate().getYear());
            default -> value.toString();
        };
    }

    /** A BOOLEAN is a TINYINT, and can hold other numbers than 0 and 1. */
    private static String flag(Object value) {
        return switch (value.toString()) {
            case "0" -> "false";
            case "1" -> "true";
            default -> value.toString();
        };
    }
}
