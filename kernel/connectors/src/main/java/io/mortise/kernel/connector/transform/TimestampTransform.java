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

import java.text.ParseException;
import java.text.SimpleDateFormat;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;
import java.util.concurrent.TimeUnit;

/**
 * Converts timestamps between formatted strings and Unix time. In JSON, a date is a number of days,
 * a time is the milliseconds of the day, and a timestamp is milliseconds since the epoch.
 */
@SuppressWarnings("JavaUtilDate") // Patterns must behave as in Kafka.
final class TimestampTransform implements Transform {
    private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final Side side;
    private final String field;
    private final String target;
    private final TimeUnit unit;
    private final TypeChange types;

    /** The date pattern, interpreted as by Kafka's transform, or empty if none is set. */
    private final String pattern;

    private final SimpleDateFormat format;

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
        pattern = settings.text("format");
        format = new SimpleDateFormat(pattern, Locale.ROOT);
        format.setTimeZone(TimeZone.getTimeZone("UTC"));
        if (target.equals("string") && pattern.isEmpty()) {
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
        long millis = millis(value);
        return switch (target) {
            case "string" -> new TextNode(format.format((Object) millis));
            case "unix" -> new LongNode(unit.convert(millis, TimeUnit.MILLISECONDS));
            case "Date" -> new LongNode(Math.floorDiv(millis, DAY_MILLIS));
            case "Time" -> new LongNode(Math.floorMod(millis, DAY_MILLIS));
            default -> new LongNode(millis);
        };
    }

    private long millis(JsonNode value) {
        if (value.isIntegralNumber() && value.canConvertToLong()) {
            return unit.toMillis(value.longValue());
        }
        if (!value.isTextual()) {
            throw new IllegalArgumentException("a timestamp must be a string or an integer");
        }
        if (pattern.isEmpty()) {
            throw new IllegalArgumentException("the timestamp is a string, but format is not set");
        }
        try {
            return format.parse(value.textValue()).getTime();
        } catch (ParseException e) {
            throw new IllegalArgumentException(
                    "'" + value.textValue() + "' does not match the timestamp format " + pattern,
                    e);
        }
    }
}
