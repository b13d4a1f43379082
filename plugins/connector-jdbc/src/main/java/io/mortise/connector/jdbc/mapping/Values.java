// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.jdbc.database.Column;
import io.mortise.connector.jdbc.database.Column.Kind;
import io.mortise.mapping.RecordMappingException;
import io.mortise.mapping.Surrogates;
import io.mortise.spi.connector.FieldType;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.ZoneId;
import java.util.Base64;
import java.util.List;

/**
 * Converts JSON values for a column, and rejects those that the database would truncate or alter.
 * Floating point takes the nearest value. The result is a Boolean, Long, Double, byte[], or a text
 * that the database parses.
 */
final class Values {
    /**
     * PostgreSQL's maximum digits before the decimal point in an unconstrained numeric. {@link
     * #LONGEST_FRACTION} is the maximum after it.
     */
    private static final int LONGEST_WHOLE = 131_072;

    private static final int LONGEST_FRACTION = 16_383;
    private static final int SIGNED_LONG_BITS = 63;

    private final boolean round;
    private final TemporalValues moments;

    /**
     * Creates a converter.
     *
     * @param round whether a value with more digits than its column is rounded instead of rejected
     * @param zone the time zone of columns that have none
     */
    Values(boolean round, ZoneId zone) {
        this.round = round;
        this.moments = new TemporalValues(round, zone);
    }

    /** Converts one value; null for JSON null. */
    @Nullable Object convert(Column column, JsonNode given, @Nullable FieldType type)
            throws RecordMappingException {
        JsonNode value = column.kind() == Kind.JSON ? given : ExtendedJson.unwrap(given);
        FieldType.Kind declared = type == null || type.array() ? null : type.kind();
        if (value.isNull()) {
            if (!column.nullable()) {
                throw new RecordMappingException("column '" + column.name() + "' must not be NULL");
            }
            return null;
        }
        return switch (column.kind()) {
            case BOOLEAN -> bool(column, value);
            case INTEGER -> integer(column, value);
            case DECIMAL ->
                    isNoNumber(value) ? value.textValue() : exact(column, decimal(column, value));
            case SINGLE, DOUBLE -> floating(column, value);
            case TEXT -> unicode(column, text(column, value));
            case BYTES -> bytes(column, value);
            case DATE, TIME, LOCAL_TIMESTAMP, TIMESTAMP -> moments.convert(column, value, declared);
            case JSON -> unicode(column, json(column, value, declared));
            case ARRAY -> unicode(column, array(column, value, type));
            case OTHER ->
                    TextValues.checked(
                            column,
                            unicode(
                                    column,
                                    declared == FieldType.Kind.DURATION
                                            ? TemporalValues.withoutZone(plain(value))
                                            : plain(value)),
                            round);
        };
    }

    private String array(Column column, JsonNode value, @Nullable FieldType type)
            throws RecordMappingException {
        if (!round) {
            ArrayElements.requireExact(
                    column, value.isArray() ? value : ArrayText.elements(plain(value)));
        }
        return value.isArray()
                ? ArrayText.of(value, type != null && type.kind() == FieldType.Kind.BYTES)
                : plain(value);
    }

    /** Rejects JSON in which an object repeats a name, unless rounding is allowed. */
    void requireUniqueNames(Column column, String json) throws RecordMappingException {
        if (!round) {
            RepeatedNames.requireNone(json, "the value for column '" + column.name() + "'");
        }
    }

    /** Drivers would replace half of a surrogate pair with a question mark. */
    private static String unicode(Column column, String text) throws RecordMappingException {
        if (Surrogates.hasUnpaired(text)) {
            throw new RecordMappingException(
                    "the value for column '"
                            + column.name()
                            + "' contains half of a surrogate pair, which is not valid Unicode");
        }
        return text;
    }

    private String json(Column column, JsonNode value, FieldType.@Nullable Kind declared)
            throws RecordMappingException {
        // Change data capture reports MariaDB's JSON columns as text columns.
        boolean mayBeEncoded =
                value.isTextual()
                        && (declared == FieldType.Kind.JSON_TEXT
                                || declared == FieldType.Kind.STRING);
        Document.Parsed text =
                mayBeEncoded ? Document.parseText(value.textValue()) : Document.Parsed.MALFORMED;
        JsonNode parsed = text.value();
        boolean encoded =
                mayBeEncoded
                        && (declared == FieldType.Kind.JSON_TEXT
                                || (parsed != null && parsed.isContainerNode()));
        if (text.repeatsName() && !column.keepsJsonText()) {
            requireUniqueNames(column, value.textValue());
        }
        if (column.size() > 0
                && !round
                && losesDigits(encoded && parsed != null ? parsed : value)) {
            throw new RecordMappingException(
                    "column '"
                            + column.name()
                            + "' stores JSON numbers in 64 bits, and a number has more digits"
                            + remedy());
        }
        return encoded ? value.textValue() : value.toString();
    }

    private static boolean losesDigits(JsonNode value) {
        if (value.isIntegralNumber()
                && (value.canConvertToLong()
                        || value.bigIntegerValue().shiftRight(Long.SIZE).signum() == 0)) {
            return false;
        }
        return value.isNumber()
                ? !FloatingPoint.fitsDouble(value.decimalValue())
                : value.valueStream().anyMatch(Values::losesDigits);
    }

    private static String plain(JsonNode value) {
        return value.isTextual() ? value.textValue() : value.toString();
    }

    private Object integer(Column column, JsonNode value) throws RecordMappingException {
        if (value.isIntegralNumber() && value.canConvertToLong() && !column.unsigned()) {
            long number = value.longValue();
            if (column.size() > SIGNED_LONG_BITS || number >> (column.size() - 1) == number >> 63) {
                return number;
            }
            throw outside(column);
        }
        if (value.isBoolean() && column.size() == Byte.SIZE) { // MySQL's BOOLEAN
            return value.booleanValue() ? 1L : 0L;
        }
        BigDecimal number = decimal(column, value);
        if (number.signum() != 0 && number.precision() - number.scale() > Long.SIZE) {
            throw outside(column);
        }
        if (number.stripTrailingZeros().scale() > 0) {
            if (!round) {
                throw new RecordMappingException(
                        "column '"
                                + column.name()
                                + "' is of type "
                                + column.type()
                                + ", which takes no fraction; change its type, or let"
                                + " auto.evolve=true widen a bigint. With round.values=true the"
                                + " fraction is lost");
            }
            number = number.setScale(0, RoundingMode.HALF_UP);
        }
        return within(column, number.toBigInteger());
    }

    private static Object within(Column column, BigInteger number) throws RecordMappingException {
        boolean fits =
                column.unsigned()
                        ? number.signum() >= 0 && number.bitLength() <= column.size()
                        : number.bitLength() < column.size();
        if (!fits) {
            throw outside(column);
        }
        return number.bitLength() <= SIGNED_LONG_BITS
                ? (Object) number.longValue()
                : number.toString();
    }

    private static RecordMappingException outside(Column column) {
        return new RecordMappingException(
                "column '"
                        + column.name()
                        + "' is of type "
                        + column.type()
                        + ", whose range the number exceeds");
    }

    // Numbers written as text are accepted: a record's key is always text.
    private static BigDecimal decimal(Column column, JsonNode value) throws RecordMappingException {
        if (!value.isNumber() && !value.isTextual()) {
            throw wrong(column, value);
        }
        int longest = LONGEST_WHOLE + LONGEST_FRACTION; // beyond it, arithmetic takes minutes
        if (value.isTextual() && value.textValue().length() > longest) {
            throw outside(column);
        }
        try {
            BigDecimal number =
                    value.isNumber()
                            ? value.decimalValue()
                            : new BigDecimal(value.textValue().strip());
            if (Math.abs((long) number.scale()) > longest) {
                throw outside(column);
            }
            return number;
        } catch (NumberFormatException e) {
            throw wrong(column, value);
        }
    }

    private String exact(Column column, BigDecimal number) throws RecordMappingException {
        BigDecimal kept = number;
        int digits = column.size() == 0 ? LONGEST_FRACTION : column.digits();
        if (number.scale() > digits && number.stripTrailingZeros().scale() > digits) {
            if (!round) {
                throw new RecordMappingException(
                        "column '"
                                + column.name()
                                + "' is of type "
                                + column.type()
                                + ", and the number has more digits after the decimal point"
                                + remedy());
            }
            kept = number.setScale(digits, RoundingMode.HALF_UP);
        }
        int whole = column.size() == 0 ? LONGEST_WHOLE : column.size() - column.digits();
        if (kept.signum() != 0 && kept.precision() - kept.scale() > whole) {
            throw outside(column);
        }
        return kept.signum() == 0 ? "0" : kept.toPlainString();
    }

    /**
     * Returns true for NaN and the infinities as text. Floating point and PostgreSQL's numeric have
     * these values, but JSON numbers do not.
     */
    private static boolean isNoNumber(JsonNode value) {
        return value.isTextual()
                && List.of("NaN", "Infinity", "-Infinity").contains(value.textValue());
    }

    /** Returns the nearest value of the column's type, and rejects a number beyond its range. */
    private static Double floating(Column column, JsonNode value) throws RecordMappingException {
        if (isNoNumber(value)) {
            return Double.valueOf(value.textValue());
        }
        BigDecimal number = decimal(column, value);
        double nearest = column.kind() == Kind.SINGLE ? number.floatValue() : number.doubleValue();
        if (Double.isInfinite(nearest) || (nearest == 0 && number.signum() != 0)) {
            throw outside(column);
        }
        return nearest == 0 && value.asText().startsWith("-") ? -0.0 : nearest;
    }

    private static Boolean bool(Column column, JsonNode value) throws RecordMappingException {
        if (value.isBoolean()) {
            return value.booleanValue();
        }
        return switch (plain(value)) {
            case "true", "t", "1" -> true;
            case "false", "f", "0" -> false;
            default -> throw wrong(column, value);
        };
    }

    private String text(Column column, JsonNode value) throws RecordMappingException {
        if (!value.isTextual()) {
            throw wrong(column, value);
        }
        String text = value.textValue();
        if (column.size() > 0 && text.length() > column.size()) {
            int characters = text.codePointCount(0, text.length());
            if (characters > column.size()) {
                throw new RecordMappingException(
                        "column '"
                                + column.name()
                                + "' takes "
                                + column.size()
                                + " characters, the value has "
                                + characters);
            }
        }
        // A value of the full length is already in the padded form that SQL defines for the type.
        if (!round
                && text.endsWith(" ")
                && (column.type().startsWith("char(") || column.type().startsWith("character("))
                && text.codePointCount(0, text.length()) < column.size()) {
            throw new RecordMappingException(
                    "column '"
                            + column.name()
                            + "' is of type "
                            + column.type()
                            + ", which does not keep the value's trailing spaces;"
                            + " round.values=true allows it");
        }
        if (!round && TextValues.losesWhiteSpace(column, text)) {
            throw new RecordMappingException(
                    "column '"
                            + column.name()
                            + "' is of type "
                            + column.type()
                            + ", which has too few bytes for the value with its trailing spaces;"
                            + " round.values=true cuts them");
        }
        if (column.text().basicPlane()
                && text.chars().anyMatch(c -> Character.isSurrogate((char) c))) {
            throw new RecordMappingException(
                    "column '"
                            + column.name()
                            + "' has a character set that cannot store characters beyond"
                            + " U+FFFF; convert it to utf8mb4");
        }
        return text;
    }

    private byte[] bytes(Column column, JsonNode value) throws RecordMappingException {
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(value.textValue());
        } catch (IllegalArgumentException | NullPointerException e) {
            throw wrong(column, value);
        }
        if (bytes.length < column.size() && !round) {
            throw new RecordMappingException(
                    "column '"
                            + column.name()
                            + "' is of type "
                            + column.type()
                            + ", which would pad the value's "
                            + bytes.length
                            + " bytes with zeros; round.values=true allows it");
        }
        return bytes;
    }

    /** Returns the advice that ends a message about lost digits. */
    static String remedy() {
        return "; round.values=true rounds it";
    }

    static RecordMappingException wrong(Column column, JsonNode value) {
        return new RecordMappingException(
                "column '"
                        + column.name()
                        + "' is of type "
                        + column.type()
                        + ", which cannot store this JSON "
                        + value.getNodeType()
                        + " of "
                        + value.toString().length()
                        + " characters");
    }
}
