// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.rabbitmq.client.LongString;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Converts AMQP field table values to record header values. */
final class FieldValues {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private FieldValues() {}

    /** Returns strings and bytes unchanged, tables and arrays as JSON, and other values as text. */
    static byte[] bytes(Object value) {
        return switch (value) {
            case byte[] bytes -> bytes;
            case LongString string -> string.getBytes();
            case Map<?, ?> table -> json(table).toString().getBytes(UTF_8);
            case List<?> array -> json(array).toString().getBytes(UTF_8);
            default -> text(value).getBytes(UTF_8);
        };
    }

    private static String text(Object value) {
        return switch (value) {
            case Date time -> time.toInstant().toString();
            case BigDecimal number -> number.toPlainString();
            default -> value.toString();
        };
    }

    private static JsonNode json(@Nullable Object value) {
        return switch (value) {
            case null -> JSON.nullNode();
            case Map<?, ?> table -> {
                Map<String, JsonNode> members = new TreeMap<>();
                table.forEach((name, member) -> members.put(name.toString(), json(member)));
                yield new ObjectNode(JSON, members);
            }
            case List<?> array ->
                    JSON.arrayNode().addAll(array.stream().map(FieldValues::json).toList());
            case byte[] bytes -> JSON.binaryNode(bytes);
            case LongString string when Texts.decode(string.getBytes()) == null ->
                    JSON.binaryNode(string.getBytes());
            case Boolean flag -> JSON.booleanNode(flag);
            case Number number -> JSON.pojoNode(number);
            default -> JSON.textNode(text(value));
        };
    }
}
