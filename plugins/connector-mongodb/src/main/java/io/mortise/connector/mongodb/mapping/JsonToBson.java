// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.mapping;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;

import io.mortise.mapping.RecordMappingException;
import io.mortise.mapping.StrictUtf8;
import io.mortise.mapping.Surrogates;

import org.bson.BSONException;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.json.JsonParseException;
import org.bson.types.Decimal128;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Parses JSON, including MongoDB's extended JSON, without losing digits. A number that neither a
 * long nor a double can represent becomes a decimal.
 */
public final class JsonToBson {

    /** Its generators check the names in the extended JSON that {@link #extended} copies. */
    private static final JsonFactory JSON =
            JsonFactory.builder().enable(StreamWriteFeature.STRICT_DUPLICATE_DETECTION).build();

    private static final JsonFactory LEGACY =
            JsonFactory.builder().enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS).build();

    /** The maximum nesting depth. MongoDB allows 200 levels, and its commands use some of them. */
    static final int MAX_DEPTH = 180;

    /**
     * A fraction of this many characters has at most 15 digits, which a normal double preserves.
     */
    private static final int EXACT_LENGTH = 16;

    /** The field names that introduce a typed value in extended JSON. */
    private static final Set<String> EXTENDED =
            Set.of(
                    "$oid",
                    "$date",
                    "$numberInt",
                    "$numberLong",
                    "$numberDouble",
                    "$numberDecimal",
                    "$binary",
                    "$uuid",
                    "$timestamp",
                    "$regularExpression",
                    "$symbol",
                    "$code",
                    "$minKey",
                    "$maxKey",
                    "$undefined",
                    "$dbPointer");

    /** A date that the driver would cut, in the wrapper that {@link #extended} writes. */
    private static final Pattern FINE_DATE =
            Pattern.compile("\\{\"value\":\\{\"\\$date\":\"[^\".]*+\\.\\d{3}0*+[1-9]");

    private JsonToBson() {}

    /** Reads an object. */
    public static BsonDocument document(byte[] json) throws RecordMappingException {
        return document(json, _ -> false);
    }

    /** Reads an object, some of whose top-level fields are plain JSON and not extended JSON. */
    static BsonDocument document(byte[] json, Predicate<String> plainField)
            throws RecordMappingException {
        BsonValue read = read(json, JSON, false, plainField);
        if (read instanceof BsonDocument document) {
            return document;
        }
        throw new RecordMappingException("its value is not a JSON object");
    }

    /** Reads a document in Debezium's legacy extended JSON, which has $regex and a bare NaN. */
    static BsonDocument legacyDocument(byte[] json) throws RecordMappingException {
        return read(json, LEGACY, false, _ -> false).asDocument();
    }

    /** Reads any value. */
    public static BsonValue read(byte[] json) throws RecordMappingException {
        return read(json, JSON, false, _ -> false);
    }

    /** Reads JSON in which names such as {@code $date} have no special meaning. */
    static BsonValue readPlain(byte[] json) throws RecordMappingException {
        return read(json, JSON, true, _ -> true);
    }

    private static BsonValue read(
            byte[] json, JsonFactory factory, boolean plain, Predicate<String> plainField)
            throws RecordMappingException {
        try (JsonParser in = StrictUtf8.parser(factory, json)) {
            JsonToken first = in.nextToken();
            if (first == null) {
                throw new RecordMappingException("not JSON: the input is empty");
            }
            BsonValue read = value(in, first, 1, plain, plainField);
            if (in.nextToken() != null) {
                throw new RecordMappingException("the input has more than one JSON value");
            }
            return read;
        } catch (JsonProcessingException e) {
            throw new RecordMappingException("not JSON: " + e.getOriginalMessage());
        } catch (NumberFormatException e) {
            throw new RecordMappingException("a number's exponent is out of range");
        } catch (IOException e) {
            throw new RecordMappingException("not JSON: " + e.getMessage());
        }
    }

    private static BsonValue value(
            JsonParser in,
            @Nullable JsonToken token,
            int depth,
            boolean plain,
            Predicate<String> plainField)
            throws IOException, RecordMappingException {
        if (depth > MAX_DEPTH) {
            throw new RecordMappingException("more than " + MAX_DEPTH + " levels deep");
        }
        if (token == null) {
            throw new RecordMappingException("not JSON: it ends too early");
        }
        return switch (token) {
            case START_OBJECT -> object(in, depth, plain, plainField);
            case START_ARRAY -> {
                var array = new BsonArray();
                for (JsonToken next = in.nextToken();
                        next != JsonToken.END_ARRAY;
                        next = in.nextToken()) {
                    array.add(value(in, next, depth + 1, plain, plainField));
                }
                yield array;
            }
            case VALUE_STRING -> new BsonString(unicode(in.getText()));
            case VALUE_NUMBER_INT ->
                    switch (in.getNumberType()) {
                        case INT -> new BsonInt32(in.getIntValue());
                        case LONG -> new BsonInt64(in.getLongValue());
                        default -> decimal(new BigDecimal(in.getBigIntegerValue()));
                    };
            case VALUE_NUMBER_FLOAT -> fraction(in.getText());
            case VALUE_TRUE -> BsonBoolean.TRUE;
            case VALUE_FALSE -> BsonBoolean.FALSE;
            default -> BsonNull.VALUE;
        };
    }

    private static BsonValue object(
            JsonParser in, int depth, boolean plain, Predicate<String> plainField)
            throws IOException, RecordMappingException {
        var object = new BsonDocument();
        String name = in.nextFieldName();
        boolean legacyRegex =
                "$regex".equals(name)
                        && in.isEnabled(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS.mappedFeature());
        if (!plain && (legacyRegex || (name != null && EXTENDED.contains(name)))) {
            return extended(in);
        }
        while (name != null) {
            if (name.indexOf('\0') >= 0) {
                throw new RecordMappingException("a field's name contains the character NUL");
            }
            boolean plainValue = plain || (depth == 1 && plainField.test(name));
            BsonValue value = value(in, in.nextToken(), depth + 1, plainValue, plainField);
            if (object.put(unicode(name), value) != null) {
                throw new RecordMappingException(
                        "the name '" + name + "' occurs twice in one JSON object");
            }
            name = in.nextFieldName();
        }
        return object;
    }

    /** The driver would store half of a surrogate pair as invalid UTF-8. */
    private static String unicode(String text) throws RecordMappingException {
        if (Surrogates.hasUnpaired(text)) {
            throw new RecordMappingException(
                    "a string contains half of a surrogate pair, which is not valid Unicode");
        }
        return text;
    }

    /** Parses an extended JSON value with the driver, which supports all its forms. */
    private static BsonValue extended(JsonParser in) throws IOException, RecordMappingException {
        var text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(text)) {
            out.writeStartObject();
            out.writeFieldName("value");
            out.writeStartObject();
            while (in.currentToken() == JsonToken.FIELD_NAME) {
                out.copyCurrentStructure(in);
                in.nextToken();
            }
            out.writeEndObject();
            out.writeEndObject();
        }
        String json = unicode(text.toString());
        if (FINE_DATE.matcher(json).lookingAt()) {
            throw new RecordMappingException(
                    "a $date has more digits than the milliseconds that MongoDB keeps; send the"
                            + " time as text, and name its field in date.fields to truncate it");
        }
        try {
            return BsonDocument.parse(json).get("value");
        } catch (JsonParseException | BSONException | IllegalArgumentException e) {
            throw new RecordMappingException("not extended JSON: " + e.getMessage());
        }
    }

    private static BsonValue fraction(String text) throws RecordMappingException {
        double number = Double.parseDouble(text);
        if (text.length() <= EXACT_LENGTH && text.indexOf('e') < 0 && text.indexOf('E') < 0) {
            return new BsonDouble(number);
        }
        BigDecimal exact = new BigDecimal(text);
        boolean kept =
                !Double.isInfinite(number)
                        && new BigDecimal(Double.toString(number)).compareTo(exact) == 0;
        return kept ? new BsonDouble(number) : decimal(exact);
    }

    private static BsonValue decimal(BigDecimal number) throws RecordMappingException {
        try {
            return new BsonDecimal128(new Decimal128(number));
        } catch (NumberFormatException e) {
            throw new RecordMappingException(
                    "a number has more digits than the 34 that MongoDB keeps, or is out of"
                            + " range");
        }
    }
}
