// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The type that a field of a JSON value has in its source system.
 *
 * @param precision the total number of digits of a decimal, or 0 if it is unlimited
 * @param scale the number of digits after the decimal point
 * @param array whether the field is an array of this type, with one or more dimensions
 * @param unchanged whether the record is an update that neither changed the field nor contains its
 *     value. A sink must keep the stored value or reject the record.
 */
public record FieldType(Kind kind, int precision, int scale, boolean array, boolean unchanged) {
    private static final Pattern TEXT =
            Pattern.compile("([a-z0-9_]+)(?:\\((\\d{1,4}),(\\d{1,4})\\))?(\\[])?(;unchanged)?");

    /** The kinds of values. Later versions may add kinds. */
    public enum Kind {
        BOOLEAN,
        INT32,
        INT64,
        FLOAT32,
        FLOAT64,
        DECIMAL,
        STRING,
        UUID,
        /** Base64 text. */
        BYTES,
        /** ISO 8601 text, or days since the Unix epoch. A trailing Z has no meaning. */
        DATE,
        /** ISO 8601 text, or milliseconds since midnight. A trailing Z has no meaning. */
        TIME,
        /** Like {@link #TIME}, but it may be negative or exceed 24 hours, as in MySQL. */
        DURATION,
        /** Months, days and seconds, as text that PostgreSQL accepts. */
        INTERVAL,
        /** Date and time without a zone, as ISO 8601 text. A trailing Z has no meaning. */
        LOCAL_TIMESTAMP,
        /** An instant, as ISO 8601 text or milliseconds since the Unix epoch. */
        TIMESTAMP,
        /** Any JSON value. */
        JSON,
        /** A string that contains JSON. */
        JSON_TEXT,
        /** An update removed the field from its document. A sink must not keep the stored value. */
        REMOVED
    }

    /** Returns a type without parameters. */
    public static FieldType of(Kind kind) {
        return new FieldType(kind, 0, 0, false, false);
    }

    /**
     * Returns a decimal type, which is unlimited unless the scale is between 0 and the precision.
     */
    public static FieldType decimal(int precision, int scale) {
        return scale < 0 || scale > precision
                ? of(Kind.DECIMAL)
                : new FieldType(Kind.DECIMAL, precision, scale, false, false);
    }

    /** Returns the type of an array with elements of this type. */
    public FieldType asArray() {
        return new FieldType(kind, precision, scale, true, unchanged);
    }

    /** Returns this type, marked as {@link #unchanged}. */
    public FieldType asUnchanged() {
        return new FieldType(kind, precision, scale, array, true);
    }

    /** Parses the result of {@link #toString}. Returns null for an unknown type. */
    static @Nullable FieldType parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        String name = parts.group(1);
        for (Kind kind : Kind.values()) {
            if (kind.name().equalsIgnoreCase(name)) {
                FieldType type =
                        kind == Kind.DECIMAL && parts.group(2) != null
                                ? decimal(
                                        Integer.parseInt(parts.group(2)),
                                        Integer.parseInt(parts.group(3)))
                                : of(kind);
                return new FieldType(
                        kind,
                        type.precision,
                        type.scale,
                        parts.group(4) != null,
                        parts.group(5) != null);
            }
        }
        return null;
    }

    @Override
    public String toString() {
        return kind.name().toLowerCase(Locale.ROOT)
                + (precision > 0 ? "(" + precision + "," + scale + ")" : "")
                + (array ? "[]" : "")
                + (unchanged ? ";unchanged" : "");
    }
}
