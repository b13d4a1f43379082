// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Transforms that change which fields a key or value has. */
final class FieldTransforms {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private FieldTransforms() {}

    /** Returns a transform that inserts record metadata and a static value as fields. */
    static Transform insert(Side side, Settings settings) {
        Insertion topic = Insertion.of(settings.text("topic.field"));
        Insertion partition = Insertion.of(settings.text("partition.field"));
        Insertion offset = Insertion.of(settings.text("offset.field"));
        Insertion timestamp = Insertion.of(settings.text("timestamp.field"));
        Insertion fixed = Insertion.of(settings.text("static.field"));
        JsonNode text = new TextNode(settings.text("static.value"));
        return record -> {
            ObjectNode object = record.object(side);
            if (object == null) {
                return true;
            }
            topic.into(object, new TextNode(record.topic()));
            partition.into(object, known(record.partition()));
            offset.into(object, known(record.offset()));
            timestamp.into(object, known(record.timestampMillis()));
            fixed.into(object, text);
            record.set(side, object);
            return true;
        };
    }

    private static @Nullable JsonNode known(long number) {
        return number < 0 ? null : new LongNode(number);
    }

    /** The target field of an insertion. An empty name disables it. */
    private record Insertion(String field, boolean required) {
        static Insertion of(String spec) {
            boolean required = spec.endsWith("!");
            return new Insertion(
                    required || spec.endsWith("?") ? spec.substring(0, spec.length() - 1) : spec,
                    required);
        }

        void into(ObjectNode object, @Nullable JsonNode value) {
            if (field.isEmpty()) {
                return;
            }
            if (value != null) {
                object.set(field, value);
            } else if (required) {
                throw new IllegalArgumentException(
                        "the record has no value for field " + field + ", which is required (!)");
            }
        }
    }

    /** Returns a transform that includes, excludes and renames fields. */
    static Transform replace(Side side, Settings settings) {
        Set<String> include = new HashSet<>(settings.list("include"));
        Set<String> exclude = new HashSet<>(settings.list("exclude"));
        Map<String, String> renames = Pairs.of("renames", settings.list("renames"));
        Predicate<String> stays =
                name -> !exclude.contains(name) && (include.isEmpty() || include.contains(name));
        TypeChange types =
                TypeChange.move(
                        side,
                        path ->
                                stays.test(path.getFirst())
                                        ? prepend(
                                                renames.getOrDefault(
                                                        path.getFirst(), path.getFirst()),
                                                path.subList(1, path.size()))
                                        : List.of());
        return record -> {
            types.apply(record);
            ObjectNode object = record.object(side);
            if (object == null) {
                return true;
            }
            ObjectNode next = NODES.objectNode();
            for (Map.Entry<String, JsonNode> field : object.properties()) {
                String name = field.getKey();
                if (stays.test(name)) {
                    add(
                            next,
                            renames.getOrDefault(name, name),
                            field.getValue(),
                            "exclude or rename the other one");
                }
            }
            record.set(side, next);
            return true;
        };
    }

    /** Adds a field, unless that would lose a different value of the same name. */
    private static void add(ObjectNode object, String name, JsonNode value, String remedy) {
        JsonNode other = object.get(name);
        if (other == null || other.isNull()) {
            object.set(name, value);
        } else if (!value.isNull() && !value.equals(other)) {
            throw new IllegalArgumentException(
                    "two fields would have the name '" + name + "'; " + remedy);
        }
    }

    /** Returns a transform that masks fields with an empty value or a given replacement. */
    static Transform mask(Side side, Settings settings) {
        List<String> fields = settings.list("fields");
        String replacement = settings.all().get("replacement");
        TypeChange types = TypeChange.drop(side, fields);
        return record -> {
            types.apply(record);
            ObjectNode object = record.object(side);
            if (object == null) {
                return true;
            }
            for (String field : fields) {
                JsonNode value = object.get(field);
                object.set(field, value == null ? NODES.nullNode() : masked(value, replacement));
            }
            record.set(side, object);
            return true;
        };
    }

    private static JsonNode masked(JsonNode value, @Nullable String replacement) {
        if (value.isNull()) {
            return value;
        }
        if (replacement != null) {
            return switch (value.getNodeType()) {
                case STRING -> new TextNode(replacement);
                case NUMBER -> DecimalNode.valueOf(new BigDecimal(replacement));
                default ->
                        throw new IllegalArgumentException(
                                "a replacement can mask only strings and numbers");
            };
        }
        return switch (value.getNodeType()) {
            case STRING -> new TextNode("");
            case BOOLEAN -> NODES.booleanNode(false);
            case ARRAY -> NODES.arrayNode();
            case OBJECT -> NODES.objectNode();
            default -> value.isIntegralNumber() ? new LongNode(0) : NODES.numberNode(0.0);
        };
    }

    /** Returns a transform that flattens nested objects by joining their field names. */
    static Transform flatten(Side side, Settings settings) {
        String delimiter = settings.text("delimiter");
        TypeChange types = TypeChange.move(side, path -> List.of(String.join(delimiter, path)));
        return record -> {
            types.apply(record);
            ObjectNode object = record.object(side);
            if (object != null) {
                ObjectNode flat = NODES.objectNode();
                flatten("", object, delimiter, flat);
                record.set(side, flat);
            }
            return true;
        };
    }

    private static void flatten(String prefix, JsonNode object, String delimiter, ObjectNode into) {
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            String name = prefix + field.getKey();
            if (field.getValue().isObject()) {
                flatten(name + delimiter, field.getValue(), delimiter, into);
            } else {
                add(into, name, field.getValue(), "choose another delimiter");
            }
        }
    }

    /** Returns a transform that replaces the key or value with one of its fields. */
    static Transform extract(Side side, Settings settings) {
        List<String> path =
                settings.text("field.syntax.version").equals("V2")
                        ? FieldPath.parse(settings.text("field"))
                        : List.of(settings.text("field"));
        TypeChange types =
                TypeChange.move(
                        side,
                        it ->
                                Collections.indexOfSubList(it, path) == 0
                                        ? it.subList(path.size(), it.size())
                                        : List.of());
        return record -> {
            types.apply(record);
            ObjectNode object = record.object(side);
            if (object != null) {
                JsonNode found = FieldPath.find(object, path);
                record.set(side, found instanceof NullNode ? null : found);
            }
            return true;
        };
    }

    /** Returns a transform that wraps the key or value in an object with one field. */
    static Transform hoist(Side side, Settings settings) {
        String field = settings.text("field");
        TypeChange types = TypeChange.move(side, path -> prepend(field, path));
        return record -> {
            types.apply(record);
            JsonNode whole = record.get(side);
            record.set(
                    side, NODES.objectNode().set(field, whole == null ? NODES.nullNode() : whole));
            return true;
        };
    }

    /** Returns a transform that builds the key from fields of the value. */
    static Transform valueToKey(Settings settings) {
        List<String> fields = settings.list("fields");
        return record -> {
            ObjectNode value = record.object(Side.VALUE);
            if (value == null) {
                throw new IllegalArgumentException("there is no value to take the key from");
            }
            ObjectNode key = NODES.objectNode();
            for (String field : fields) {
                JsonNode found = value.get(field);
                key.set(field, found == null ? NODES.nullNode() : found);
            }
            record.set(Side.KEY, key);
            return true;
        };
    }

    private static List<String> prepend(String name, List<String> path) {
        return Stream.concat(Stream.of(name), path.stream()).toList();
    }
}
