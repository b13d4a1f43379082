// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.columns;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.TableMapEventData;
import com.github.shyiko.mysql.binlog.event.deserialization.AbstractRowsEventDataDeserializer;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer;
import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;

import io.debezium.config.CommonConnectorConfig.EventProcessingFailureHandlingMode;
import io.debezium.connector.binlog.event.RowDeserializers.DeleteRowsDeserializer;
import io.debezium.connector.binlog.event.RowDeserializers.UpdateRowsDeserializer;
import io.debezium.connector.binlog.event.RowDeserializers.WriteRowsDeserializer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.Map;

/**
 * Reads binary log dates that have a zero part, which Debezium cannot distinguish from NULL. A date
 * in the year 0 keeps its value, and one with a zero month or day becomes {@link Incomplete}.
 */
final class ZeroDates {
    private static final int DATE_BYTES = 3;
    private static final int DATETIME_BYTES = 5;

    /** Stands for a date with a zero month or day until {@link ExactRows} has reported it. */
    enum Incomplete {
        DATE
    }

    private interface Reader {
        @Nullable Serializable read(ByteArrayInputStream in) throws IOException;
    }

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

    /** A date is little-endian, with 5 bits of day, 4 of month, and then the year. */
    private static @Nullable Serializable date(byte[] bytes, Reader debezium) throws IOException {
        int day = bytes[0] & 0x1f;
        int month = ((bytes[1] & 1) << 3) | ((bytes[0] & 0xff) >> 5);
        if (day == 0 || month == 0) {
            return Incomplete.DATE;
        }
        Serializable date = debezium.read(new ByteArrayInputStream(bytes));
        if (date != null) {
            return date;
        }
        bytes[1] |= 4 << 1; // Debezium reads the same day in the year 4.
        return debezium.read(new ByteArrayInputStream(bytes)) instanceof LocalDate later
                ? later.minusYears(4)
                : null;
    }

    /**
     * A datetime is big-endian, with a sign, 17 bits of 13 * year + month, 5 of day, and the time.
     */
    private static @Nullable Serializable datetime(
            int digits, ByteArrayInputStream in, Reader debezium) throws IOException {
        byte[] bytes = in.read(DATETIME_BYTES + (digits + 1) / 2);
        int head = ((bytes[0] & 0x7f) << 16) | ((bytes[1] & 0xff) << 8) | (bytes[2] & 0xff);
        int months = head >> 6;
        if (months % 13 == 0 || ((head >> 1) & 0x1f) == 0) {
            return Incomplete.DATE;
        }
        if (months >= 13) {
            return debezium.read(new ByteArrayInputStream(bytes));
        }
        head += (4 * 13) << 6; // Debezium reads the same day in the year 4.
        bytes[1] = (byte) (head >> 8);
        bytes[2] = (byte) head;
        return debezium.read(new ByteArrayInputStream(bytes)) instanceof LocalDateTime later
                ? later.minusYears(4)
                : null;
    }

    private static final class Writes extends WriteRowsDeserializer {
        Writes(Map<Long, TableMapEventData> tables, EventProcessingFailureHandlingMode mode) {
            super(tables, mode);
        }

        @Override
        protected @Nullable Serializable deserializeDate(ByteArrayInputStream in)
                throws IOException {
            return date(in.read(DATE_BYTES), super::deserializeDate);
        }

        @Override
        protected @Nullable Serializable deserializeDatetimeV2(int digits, ByteArrayInputStream in)
                throws IOException {
            return datetime(digits, in, bytes -> super.deserializeDatetimeV2(digits, bytes));
        }
    }

    private static final class Updates extends UpdateRowsDeserializer {
        Updates(Map<Long, TableMapEventData> tables, EventProcessingFailureHandlingMode mode) {
            super(tables, mode);
        }

        @Override
        protected @Nullable Serializable deserializeDate(ByteArrayInputStream in)
                throws IOException {
            return date(in.read(DATE_BYTES), super::deserializeDate);
        }

        @Override
        protected @Nullable Serializable deserializeDatetimeV2(int digits, ByteArrayInputStream in)
                throws IOException {
            return datetime(digits, in, bytes -> super.deserializeDatetimeV2(digits, bytes));
        }
    }

    private static final class Deletes extends DeleteRowsDeserializer {
        Deletes(Map<Long, TableMapEventData> tables, EventProcessingFailureHandlingMode mode) {
            super(tables, mode);
        }

        @Override
        protected @Nullable Serializable deserializeDate(ByteArrayInputStream in)
                throws IOException {
            return date(in.read(DATE_BYTES), super::deserializeDate);
        }

        @Override
        protected @Nullable Serializable deserializeDatetimeV2(int digits, ByteArrayInputStream in)
                throws IOException {
            return datetime(digits, in, bytes -> super.deserializeDatetimeV2(digits, bytes));
        }
    }
}
