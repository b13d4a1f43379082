// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.secrets.SecretSyntax;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts one mapping to a {@link Resource}, and reports where it does not match its fields. */
final class ResourceReader {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final String NO_VALUE = "has no value; 'null' and '~' need quotes to be text";

    private final List<Problem> problems;
    private final Map<String, Integer> lines = new HashMap<>();

    private ResourceReader(List<Problem> problems) {
        this.problems = problems;
    }

    /** Returns the resource, or null after adding to {@code problems}. */
    static @Nullable Resource read(
            Value value, Place place, List<Field> fields, List<Problem> problems) {
        if (!(value instanceof Value.Mapping mapping)) {
            problems.add(place.problem("must be a mapping of the form 'key: value'"));
            return null;
        }
        int before = problems.size();
        Resource resource = new ResourceReader(problems).read(mapping, place, fields);
        return problems.size() == before ? resource : null;
    }

    /**
     * Describes an unknown key. A key without a value is not repeated: it is what remains of {@code
     * {password: a,b}} and {@code {password:a}}.
     */
    static Problem unknown(Place parent, String key, Value.Entry entry, Stream<String> known) {
        boolean bare = entry.value() instanceof Value.Scalar scalar && scalar.text() == null;
        String what =
                bare
                        ? "an unknown field without a value: ':' needs a space after it, and text"
                                + " with ',' needs quotes"
                        : "unknown field '" + key + "'";
        return new Problem(
                parent.source(),
                entry.line(),
                parent.field(),
                what + "; known: " + known.collect(Collectors.joining(", ")));
    }

    private Resource read(Value.Mapping mapping, Place place, List<Field> fields) {
        mapping.entries()
                .forEach(
                        (key, entry) -> {
                            if (fields.stream().noneMatch(it -> it.name().equals(key))) {
                                problems.add(
                                        unknown(
                                                place,
                                                key,
                                                entry,
                                                fields.stream().map(Field::name)));
                            }
                        });
        ObjectNode values = JSON.objectNode();
        for (Field field : fields) {
            Value.Entry entry = mapping.entries().get(field.name());
            if (entry != null) {
                lines.put(field.name(), entry.line());
                values.set(
                        field.name(),
                        convert(field, entry.value(), place.member(field.name(), entry.line())));
            } else if (field.required()) {
                problems.add(place.problem("'" + field.name() + "' is missing"));
            }
        }
        return new Resource(place, values, lines);
    }

    private JsonNode convert(Field field, Value value, Place place) {
        return switch (field.type()) {
            case TEXTS -> texts(value, place);
            case LIST -> items(field, value, place);
            case TABLE -> {
                if (value instanceof Value.Mapping mapping) {
                    mapping.entries()
                            .forEach(
                                    (key, entry) ->
                                            lines.put(field.name() + "." + key, entry.line()));
                    yield TypedValues.read(mapping, place, problems);
                }
                yield invalid(place, "must be a mapping of the form 'key: value'");
            }
            case SETTINGS -> {
                ObjectNode settings = JSON.objectNode();
                if (value instanceof Value.Mapping mapping) {
                    addSettings(field.name(), "", mapping, place, settings);
                    yield settings;
                }
                yield invalid(place, "must be a mapping of the form 'key: value'");
            }
            default -> {
                String text = text(value, place);
                yield text == null ? JSON.nullNode() : scalar(field, text, place);
            }
        };
    }

    private JsonNode scalar(Field field, String text, Place place) {
        String lower = text.toLowerCase(Locale.ROOT);
        return switch (field.type()) {
            case COUNT ->
                    // YAML 1.1 reads 010 as 8, and YAML 1.2 as 10.
                    text.matches("[1-9][0-9]{0,8}")
                            ? JSON.numberNode(Integer.parseInt(text))
                            : invalid(
                                    place, "must be a whole number from 1, without leading zeros");
            case INTEGER -> {
                Long number = TypedValues.wholeNumber(text);
                yield number == null
                        ? invalid(place, "must be a whole number, without leading zeros")
                        : JSON.numberNode(number);
            }
            case FLAG ->
                    lower.equals("true") || lower.equals("false")
                            ? JSON.booleanNode(lower.equals("true"))
                            : invalid(place, "must be true or false");
            case SECRET -> {
                String fault = findSecretFault(text);
                yield fault == null ? JSON.textNode(text) : invalid(place, fault);
            }
            default -> {
                if (field.choices().isEmpty()) {
                    yield JSON.textNode(text);
                }
                yield field.choices().contains(lower)
                        ? JSON.textNode(lower)
                        : invalid(place, "must be one of " + String.join(", ", field.choices()));
            }
        };
    }

    private @Nullable String text(Value value, Place place) {
        String text = value instanceof Value.Scalar scalar ? scalar.text() : null;
        if (text == null) {
            problems.add(
                    place.problem(value instanceof Value.Scalar ? NO_VALUE : "must be one value"));
        }
        return text;
    }

    private JsonNode items(Field field, Value value, Place place) {
        if (!(value instanceof Value.Sequence list)) {
            return invalid(place, "must be a list; write [] for none");
        }
        ArrayNode items = JSON.arrayNode();
        for (Value item : list.items()) {
            Resource read =
                    read(item, place.item(items.size(), item.line()), field.members(), problems);
            items.add(read == null ? JSON.nullNode() : read.toJson());
        }
        return items;
    }

    private JsonNode texts(Value value, Place place) {
        if (!(value instanceof Value.Sequence list)) {
            return invalid(place, "must be a list, such as [a, b]");
        }
        ArrayNode texts = JSON.arrayNode();
        for (Value item : list.items()) {
            texts.add(text(item, place.item(texts.size(), item.line())));
        }
        return texts;
    }

    private void addSettings(
            String field,
            String keyPrefix,
            Value.Mapping mapping,
            Place place,
            ObjectNode settings) {
        for (Map.Entry<String, Value.Entry> each : mapping.entries().entrySet()) {
            String key = keyPrefix + each.getKey();
            Value.Entry entry = each.getValue();
            Place at = place.member(key, entry.line());
            if (entry.value() instanceof Value.Mapping nested) {
                addSettings(field, key + ".", nested, place, settings);
            } else if (entry.value() instanceof Value.Scalar scalar && scalar.text() == null) {
                // The key is not repeated, for the reason given at unknown().
                problems.add(
                        new Problem(
                                place.source(),
                                entry.line(),
                                place.field(),
                                "a setting has no value: ':' needs a space after it, and 'null' and"
                                        + " text with ',' need quotes"));
            } else if (lines.put(field + "." + key, entry.line()) != null) {
                problems.add(at.problem("is given twice"));
            } else if (entry.value() instanceof Value.Sequence) {
                settings.put(
                        key,
                        texts(entry.value(), at)
                                .valueStream()
                                .map(JsonNode::asText)
                                .collect(Collectors.joining(",")));
            } else {
                settings.put(key, text(entry.value(), at));
            }
        }
    }

    private JsonNode invalid(Place place, String message) {
        problems.add(place.problem(message));
        return JSON.nullNode();
    }

    /** Returns why a text is neither a secret nor a reference, or null if it is valid. */
    private static @Nullable String findSecretFault(String text) {
        if (text.isEmpty()) {
            return "must not be empty";
        }
        return SecretSyntax.isPlaceholder(text) && !SecretSyntax.isReference(text)
                ? "looks like a placeholder, and would become the secret itself. Write a reference"
                        + " such as ${env:NAME} as the whole value"
                : null;
    }
}
