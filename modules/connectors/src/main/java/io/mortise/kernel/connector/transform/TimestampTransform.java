// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

import io.mortise.spi.connector.FieldType;
import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Converts timestamps between formatted strings and Unix time. In JSON, a date is a number of days,
 * a time is the milliseconds of the day, and a timestamp is milliseconds since the epoch. A time or
 * timestamp with a finer fraction is ISO 8601 text, which its {@link FieldType} also allows.
 */
final class TimestampTransform implements Transform {
    private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final Side side;
    private final String field;
    private final String target;
    private final TimeUnit unit;
    private final TypeChange types;

    /** Null if the setting format is empty. */
    private final @Nullable TimestampPattern pattern;

    TimestampTransform(Side side, Settings settings) {
        this.side = side;
        field = settings.text("field");
        target = settings.text("target.type");
        unit = TimeUnit.valueOf(settings.text("unix.precision").toUpperCase(Locale.ROOT));
        types =
                switch (target) {
                    case "Date" -> TypeChange.set(side, field, FieldType.Kind.DATE);
                    case "Time" -> TypeChange.set(side, field, FieldType.Kind.TIME);
                    case "Timestamp" -> TypeChange.set(side, field, FieldType.Kind.TIMESTAMP);
                    default -> TypeChange.drop(side, List.of(field));
                };
        String format = settings.text("format");
        pattern = format.isEmpty() ? null : new TimestampPattern(format);
        if (target.equals("string") && pattern == null) {
            throw new IllegalArgumentException("format is required if target.type is string");
        }
    }

    @Override
    public boolean apply(TransformedRecord record) {
        if (field.isEmpty()) {
            JsonNode whole = record.get(side);
            record.set(side, whole == null ? null : convert(whole));
            return true;
        }
        ObjectNode object = record.object(side);
        if (object != null) {
            object.set(field, convert(object.path(field)));
            record.set(side, object);
            types.apply(record);
        }
        return true;
    }

    private JsonNode convert(JsonNode value) {
        if (value.isNull() || value.isMissingNode()) {
            return NullNode.getInstance();
        }
        try {
            return toTarget(instant(value));
        } catch (ArithmeticException | DateTimeException e) {
            throw new IllegalArgumentException(
                    "the timestamp " + value + " is out of range; check unix.precision", e);
        }
    }

    private JsonNode toTarget(Instant time) {
        boolean wholeMillis = time.getNano() % 1_000_000 == 0;
        return switch (target) {
            case "string" -> new TextNode(Objects.requireNonNull(pattern).format(time));
            case "unix" ->
                    new LongNode(
                            Math.addExact(
                                    Math.multiplyExact(
                                            time.getEpochSecond(),
                                            unit.convert(1, TimeUnit.SECONDS)),
                                    unit.convert(time.getNano(), TimeUnit.NANOSECONDS)));
            case "Date" -> new LongNode(Math.floorDiv(time.toEpochMilli(), DAY_MILLIS));
            case "Time" ->
                    wholeMillis
                            ? new LongNode(Math.floorMod(time.toEpochMilli(), DAY_MILLIS))
                            : new TextNode(LocalTime.ofInstant(time, ZoneOffset.UTC).toString());
            default ->
                    wholeMillis ? new LongNode(time.toEpochMilli()) : new TextNode(time.toString());
        };
    }

    private Instant instant(JsonNode value) {
        if (value.isIntegralNumber() && value.canConvertToLong()) {
            return Instant.EPOCH.plus(value.longValue(), unit.toChronoUnit());
        }
        if (!value.isTextual()) {
            throw new IllegalArgumentException("a timestamp must be a string or an integer");
        }
        if (pattern == null) {
            throw new IllegalArgumentException("the timestamp is a string, but format is not set");
        }
        return pattern.parse(value.textValue());
    }
}
