// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.camel;

import static io.mortise.connector.kafkaconnect.camel.Reflection.get;
import static io.mortise.connector.kafkaconnect.camel.Reflection.type;

import io.mortise.connector.kafkaconnect.plugin.ConnectPlugin;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts parsed JSON to the attributes of DynamoDB. Camel's converter stores large integers as
 * text, rounds fractions, turns arrays into sets, and drops the rest of an object that has a member
 * named {@code key} or {@code item}.
 */
final class DynamoDbItems {
    /** The header from which Camel takes the item. */
    static final String HEADER = "CamelAwsDdbItem";

    private static final int MAX_DIGITS = 38;
    private static final int MAX_DEPTH = 32;

    private final Class<?> attribute;

    DynamoDbItems(ConnectPlugin plugin) {
        attribute = type(plugin, "software.amazon.awssdk.services.dynamodb.model.AttributeValue");
    }

    /**
     * Returns an attribute for each member.
     *
     * @throws IllegalArgumentException if DynamoDB cannot store the value
     */
    Map<String, Object> item(Map<?, ?> object) throws Exception {
        return members(object, 1);
    }

    private Map<String, Object> members(Map<?, ?> object, int depth) throws Exception {
        Map<String, Object> members = new LinkedHashMap<>();
        for (Map.Entry<?, ?> member : object.entrySet()) {
            members.put(text(member.getKey()), attribute(member.getValue(), depth));
        }
        return members;
    }

    private Object attribute(@Nullable Object value, int depth) throws Exception {
        if (depth > MAX_DEPTH) {
            throw new IllegalArgumentException("the value has more than " + MAX_DEPTH + " levels");
        }
        return switch (value) {
            case null -> get(attribute, "fromNul", true);
            case Boolean flag -> get(attribute, "fromBool", flag);
            case Number number -> get(attribute, "fromN", digits(number));
            case Map<?, ?> object -> get(attribute, "fromM", members(object, depth + 1));
            case List<?> array -> {
                List<Object> elements = new ArrayList<>();
                for (Object element : array) {
                    elements.add(attribute(element, depth + 1));
                }
                yield get(attribute, "fromL", elements);
            }
            default -> get(attribute, "fromS", text(value));
        };
    }

    private static String digits(Number number) {
        if (new BigDecimal(number.toString()).stripTrailingZeros().precision() > MAX_DIGITS) {
            throw new IllegalArgumentException("a number has more than " + MAX_DIGITS + " digits");
        }
        return number.toString();
    }

    private static String text(Object value) {
        return KameletSink.requireUnicode(value.toString());
    }
}
