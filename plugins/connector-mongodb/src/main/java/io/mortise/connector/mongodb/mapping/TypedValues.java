// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.FieldType;
import io.mortise.spi.connector.FieldTypes;

import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonDateTime;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonNumber;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.types.Decimal128;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;

/**
 * Gives fields the BSON types that match their {@link FieldTypes}. A value that such a type cannot
 * hold exactly stays as it is, except that timestamps follow their {@link TimestampType}. Not
 * thread-safe.
 */
final class TypedValues {
    private static final int DECIMAL_DIGITS = 34;

    private final TimestampType timestampType;
    private long truncated;

    TypedValues(TimestampType timestampType) {
        this.timestampType = timestampType;
    }

    /** Returns the number of timestamps that have lost digits so far. */
    long truncated() {
        return truncated;
    }

    void apply(BsonDocument document, FieldTypes types) {
        types.byPath()
                .forEach(
                        (path, type) -> {
                            // Another type would change the identity of a document. Numbers are
                            // equal across types.
                            if (type.kind() == FieldType.Kind.INT64
                                    || !path.getLast().equals(Documents.ID)) {
                                replace(document, path, 0, type);
                            }
                        });
    }

    private BsonValue replace(BsonValue value, List<String> path, int depth, FieldType type) {
        if (depth == path.size()) {
            // Truncation could give two documents the same id.
            return convert(
                    value, type, path.contains(Documents.ID) ? TimestampType.MIXED : timestampType);
        }
        String name = path.get(depth);
        if (value instanceof BsonDocument document) {
            document.computeIfPresent(name, (_, inner) -> replace(inner, path, depth + 1, type));
        } else if (value instanceof BsonArray array && name.matches("\\d{1,9}")) {
            int index = Integer.parseInt(name);
            if (index < array.size()) {
                array.set(index, replace(array.get(index), path, depth + 1, type));
            }
        }
        return value;
    }

    private BsonValue convert(BsonValue value, FieldType type, TimestampType timestamps) {
        if (type.array() && value instanceof BsonArray array) {
            array.replaceAll(element -> convert(element, type, timestamps));
            return array;
        }
        try {
            return switch (value) {
                case BsonString text -> fromText(text, type, timestamps);
                case BsonNumber number -> fromNumber(number, type, timestamps);
                default -> value;
            };
        } catch (IllegalArgumentException
                | ArithmeticException
                | DateTimeException
                | RecordMappingException notOfThatType) {
            return value;
        }
    }

    private BsonValue fromText(BsonString value, FieldType type, TimestampType timestamps)
            throws RecordMappingException {
        String text = value.getValue();
        return switch (type.kind()) {
            case INT32 -> new BsonInt32(Integer.parseInt(text));
            case INT64 -> new BsonInt64(Long.parseLong(text));
            case BYTES -> new BsonBinary(Base64.getDecoder().decode(text));
            case DECIMAL -> new BsonDecimal128(Decimal128.parse(text));
            case FLOAT32, FLOAT64 -> new BsonDouble(Double.parseDouble(text));
            case JSON_TEXT -> JsonToBson.readPlain(text.getBytes(UTF_8));
            case TIME, DURATION -> new BsonString(Dates.withoutZone(text));
            case DATE -> date(value, false);
            case LOCAL_TIMESTAMP, TIMESTAMP ->
                    timestamps == TimestampType.TEXT
                            ? value
                            : date(value, timestamps == TimestampType.DATE);
            default -> value;
        };
    }

    private BsonValue date(BsonString value, boolean mayTruncate) {
        Instant time = Dates.parse(value.getValue());
        var date = new BsonDateTime(time.toEpochMilli());
        if (!time.truncatedTo(ChronoUnit.MILLIS).equals(time)) {
            if (!mayTruncate) {
                return value;
            }
            truncated++;
        }
        return date;
    }

    private static BsonValue fromNumber(
            BsonNumber value, FieldType type, TimestampType timestamps) {
        boolean whole = value.isInt32() || value.isInt64();
        return switch (type.kind()) {
            case INT64 -> whole ? new BsonInt64(value.longValue()) : value;
            case FLOAT32, FLOAT64 -> new BsonDouble(value.doubleValue());
            case DECIMAL ->
                    value.isDecimal128()
                            ? value
                            : decimal(
                                    whole
                                            ? BigDecimal.valueOf(value.longValue())
                                            : BigDecimal.valueOf(value.doubleValue()),
                                    type.scale());
            case DATE ->
                    whole ? new BsonDateTime(Duration.ofDays(value.longValue()).toMillis()) : value;
            case TIMESTAMP -> whole ? fromMillis(value.longValue(), timestamps) : value;
            default -> value;
        };
    }

    private static BsonValue fromMillis(long millis, TimestampType timestamps) {
        return timestamps == TimestampType.TEXT
                ? new BsonString(Instant.ofEpochMilli(millis).toString())
                : new BsonDateTime(millis);
    }

    private static BsonValue decimal(BigDecimal number, int scale) {
        return new BsonDecimal128(
                new Decimal128(
                        number.setScale(
                                Math.max(number.scale(), Math.min(scale, DECIMAL_DIGITS)))));
    }

    /** Removes the fields that an update left unchanged. Returns true if there are any. */
    static boolean removeUnchanged(BsonDocument document, FieldTypes types) {
        if (types.topLevel().isEmpty()) {
            return document.values()
                    .removeIf(
                            it ->
                                    it instanceof BsonString text
                                            && FieldTypes.isPlaceholder(text.getValue()));
        }
        types.unchanged().forEach(document::remove);
        return !types.unchanged().isEmpty();
    }
}
