// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.jspecify.annotations.Nullable;
import org.postgresql.util.HStoreConverter;
import org.postgresql.util.PGInterval;

import java.math.BigDecimal;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The ways to compare a value across systems, each with the column types that may store it. */
enum Comparison {
    BOOLEAN("bool.*|bit|tinyint"),
    INTEGER(".*int.*"),
    DECIMAL("numeric|decimal.*"),
    FLOAT("float.?|double"),
    DOUBLE("float8|double"),
    TEXT(".*text|.*char|string|uuid|object_id"),
    BYTES("bytea|.*blob|binary"),
    DATE("date|date_time"),
    TIME("time|interval|string|varchar"),
    TIMESTAMP("timestamp.*|date_?time"),
    JSON("jsonb?|document"),
    ARRAY("_.*|json|array"),
    OFFSET_TIME(".*"),
    INTERVAL(".*"),
    HSTORE(".*"),
    POINT(".*"),
    GEOMETRY(".*");

    private static final ObjectMapper MAPPER =
            new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);
    private static final int SRID_DIGITS = 8;

    private final String types;

    Comparison(String types) {
        this.types = types;
    }

    boolean isStoredAs(String type) {
        return type.matches(types);
    }

    /** Returns a text that is equal for all spellings of one value. */
    String normalize(@Nullable String text) throws Exception {
        if (text == null) {
            return "NULL";
        }
        if (text.matches("(?i)nan|-?inf(inity)?")) {
            return text.toLowerCase(Locale.ROOT).replace("inity", "");
        }
        return switch (this) {
            case BOOLEAN -> Boolean.toString(text.equals("true") || text.equals("1"));
            case INTEGER, DECIMAL ->
                    new BigDecimal(text.replaceAll("[$,]", "")).stripTrailingZeros().toString();
            case FLOAT -> Float.toString(Float.parseFloat(text));
            case DOUBLE -> Double.toString(Double.parseDouble(text));
            case TEXT, BYTES -> "'" + text + "'";
            case DATE, TIME, TIMESTAMP ->
                    text.replace('T', ' ')
                            .replaceFirst("(Z|\\+00)$", "")
                            .replaceFirst("(\\.\\d*?)0+$", "$1")
                            .replaceFirst("\\.$", "")
                            .replaceFirst(" 00:00:00$", "");
            case OFFSET_TIME ->
                    OffsetTime.parse(text.replaceFirst("[+-]\\d\\d$", "$0:00"))
                            .withOffsetSameInstant(ZoneOffset.UTC)
                            .toString();
            case INTERVAL -> new PGInterval(text).getValue();
            case JSON, ARRAY -> json(MAPPER.readTree(text));
            case HSTORE ->
                    json(
                            text.startsWith("{")
                                    ? MAPPER.readTree(text)
                                    : MAPPER.valueToTree(HStoreConverter.fromString(text)));
            case POINT ->
                    text.startsWith("{")
                            ? "("
                                    + MAPPER.readTree(text).get("x")
                                    + ","
                                    + MAPPER.readTree(text).get("y")
                                    + ")"
                            : text;
            case GEOMETRY ->
                    text.startsWith("{")
                            ? HexFormat.of()
                                    .formatHex(MAPPER.readTree(text).get("wkb").binaryValue())
                            : text.substring(SRID_DIGITS);
        };
    }

    private static String json(JsonNode node) {
        if (node.isObject()) {
            Map<String, String> members = new TreeMap<>();
            node.forEachEntry((name, value) -> members.put(name, json(value)));
            return members.toString();
        }
        if (node.isArray()) {
            return node.valueStream().map(Comparison::json).toList().toString();
        }
        return node.isNumber()
                ? node.decimalValue().stripTrailingZeros().toString()
                : node.toString();
    }
}
