// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.columns;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.TableMapEventData;
import com.github.shyiko.mysql.binlog.event.deserialization.AbstractRowsEventDataDeserializer;
import com.github.shyiko.mysql.binlog.event.deserialization.ColumnType;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer;
import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;

import io.debezium.config.CommonConnectorConfig.EventProcessingFailureHandlingMode;
import io.debezium.connector.binlog.event.RowDeserializers.DeleteRowsDeserializer;
import io.debezium.connector.binlog.event.RowDeserializers.UpdateRowsDeserializer;
import io.debezium.connector.binlog.event.RowDeserializers.WriteRowsDeserializer;

import java.io.IOException;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Reads the dates of a binary log. Debezium would read those with a zero part as NULL. A date in
 * the year 0 keeps its value, and one that the calendar lacks becomes an {@link InvalidDate}.
 */
final class ZeroDates {
    private static final Set<ColumnType> DATES =
            Set.of(ColumnType.DATE, ColumnType.DATETIME, ColumnType.DATETIME_V2);

    private ZeroDates() {}

    /**
     * Replaces Debezium's deserializers of row events. Debezium has no extension point for this, so
     * their state is taken from their fields. Must be called on the client's thread.
     */
    @SuppressWarnings("unchecked") // The field is declared with this type of map.
    static void install(BinaryLogClient client) {
        var events = (EventDeserializer) field(BinaryLogClient.class, "eventDeserializer", client);
        Object original = events.getEventDataDeserializer(EventType.WRITE_ROWS);
        var tables =
                (Map<Long, TableMapEventData>)
                        field(
                                AbstractRowsEventDataDeserializer.class,
                                "tableMapEventByTableId",
                                original);
        var mode =
                (EventProcessingFailureHandlingMode)
                        field(
                                WriteRowsDeserializer.class,
                                "eventProcessingFailureHandlingMode",
                                original);
        setRowDeserializers(events, tables, mode);
        events.setEventDataDeserializer(
                EventType.TRANSACTION_PAYLOAD,
                new CompressedTransactions(
                        (inner, innerTables) -> setRowDeserializers(inner, innerTables, mode)));
    }

    private static void setRowDeserializers(
            EventDeserializer events,
            Map<Long, TableMapEventData> tables,
            EventProcessingFailureHandlingMode mode) {
        events.setEventDataDeserializer(EventType.WRITE_ROWS, new Writes(tables, mode));
        events.setEventDataDeserializer(EventType.UPDATE_ROWS, new Updates(tables, mode));
        events.setEventDataDeserializer(EventType.DELETE_ROWS, new Deletes(tables, mode));
        events.setEventDataDeserializer(
                EventType.EXT_WRITE_ROWS,
                new Writes(tables, mode).setMayContainExtraInformation(true));
        events.setEventDataDeserializer(
                EventType.EXT_UPDATE_ROWS,
                new Updates(tables, mode).setMayContainExtraInformation(true));
        events.setEventDataDeserializer(
                EventType.EXT_DELETE_ROWS,
                new Deletes(tables, mode).setMayContainExtraInformation(true));
    }

    private static Object field(Class<?> type, String name, Object owner) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException failure) {
            throw new LinkageError("Cannot read " + name + " of " + type.getName(), failure);
        }
    }

    private static Serializable read(ColumnType type, int digits, ByteArrayInputStream in)
            throws IOException {
        return switch (type) {
            case DATE -> date(in.readInteger(3));
            case DATETIME -> decimalDatetime(in.readLong(8));
            default -> packedDatetime(digits, in);
        };
    }

    /** From the lowest bit, a date has 5 bits of day, 4 of month, and then the year. */
    private static Serializable date(int bits) {
        return date(bits >> 9, (bits >> 5) & 0xf, bits & 0x1f);
    }

    private static Serializable date(int year, int month, int day) {
        try {
            return LocalDate.of(year, month, day);
        } catch (DateTimeException _) {
            return new InvalidDate(String.format(Locale.ROOT, "%04d-%02d-%02d", year, month, day));
        }
    }

    /** The format of tables from before MySQL 5.6 is the decimal number YYYYMMDDhhmmss. */
    private static Serializable decimalDatetime(long number) {
        int date = (int) (number / 1_000_000);
        int time = (int) (number % 1_000_000);
        return datetime(
                date(date / 10_000, date / 100 % 100, date % 100),
                LocalTime.of(time / 10_000, time / 100 % 100, time % 100),
                0);
    }

    /**
     * From the highest bit, a datetime has a sign, 17 bits of 13 * year + month, 5 of day, 5 of
     * hour, 6 of minute and 6 of second. One byte follows for every two digits of the fraction.
     */
    private static Serializable packedDatetime(int digits, ByteArrayInputStream in)
            throws IOException {
        long bits = bigEndian(in, 5);
        int months = (int) (bits >> 22) & 0x1ffff;
        int rest = (int) bits;
        int fractionBytes = (digits + 1) / 2;
        int micros = (int) bigEndian(in, fractionBytes);
        for (int i = fractionBytes; i < 3; i++) {
            micros *= 100;
        }
        return datetime(
                date(months / 13, months % 13, (rest >> 17) & 0x1f),
                LocalTime.of((rest >> 12) & 0x1f, (rest >> 6) & 0x3f, rest & 0x3f, micros * 1000),
                digits);
    }

    private static long bigEndian(ByteArrayInputStream in, int length) throws IOException {
        long value = 0;
        for (int i = 0; i < length; i++) {
            value = (value << Byte.SIZE) | in.read();
        }
        return value;
    }

    private static Serializable datetime(Serializable date, LocalTime time, int digits) {
        return date instanceof InvalidDate invalid
                ? invalid.atTime(time, digits)
                : ((LocalDate) date).atTime(time);
    }

    private static final class Writes extends WriteRowsDeserializer {
        Writes(Map<Long, TableMapEventData> tables, EventProcessingFailureHandlingMode mode) {
            super(tables, mode);
        }

        @Override
        protected Serializable deserializeCell(
                ColumnType type, int meta, int length, ByteArrayInputStream in) throws IOException {
            return DATES.contains(type)
                    ? read(type, meta, in)
                    : super.deserializeCell(type, meta, length, in);
        }
    }

    private static final class Updates extends UpdateRowsDeserializer {
        Updates(Map<Long, TableMapEventData> tables, EventProcessingFailureHandlingMode mode) {
            super(tables, mode);
        }

        @Override
        protected Serializable deserializeCell(
                ColumnType type, int meta, int length, ByteArrayInputStream in) throws IOException {
            return DATES.contains(type)
                    ? read(type, meta, in)
                    : super.deserializeCell(type, meta, length, in);
        }
    }

    private static final class Deletes extends DeleteRowsDeserializer {
        Deletes(Map<Long, TableMapEventData> tables, EventProcessingFailureHandlingMode mode) {
            super(tables, mode);
        }

        @Override
        protected Serializable deserializeCell(
                ColumnType type, int meta, int length, ByteArrayInputStream in) throws IOException {
            return DATES.contains(type)
                    ? read(type, meta, in)
                    : super.deserializeCell(type, meta, length, in);
        }
    }
}
