// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

import io.mortise.connector.jdbc.mapping.SinkSettings.KeyMode;
import io.mortise.mapping.RecordMappingException;
import io.mortise.mapping.SignedZeroParser;
import io.mortise.mapping.StrictUtf8;
import io.mortise.spi.connector.FieldType;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A record whose value is a JSON object.
 *
 * @param value the parsed value, or null for a tombstone
 * @param unchanged the fields that an update did not change; they are absent from {@code value}
 * @param repeating the JSON text of the fields in whose values a name occurs twice; {@code value}
 *     has only the last occurrence
 */
public record Document(
        SinkRecord record,
        @Nullable JsonNode value,
        FieldTypes types,
        List<String> unchanged,
        Map<String, String> repeating) {
    private static final JsonMapper JSON =
            JsonMapper.builder()
                    .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                    .build();
    private static final ObjectReader LAST_WINS = JSON.readerFor(JsonNode.class);
    private static final ObjectReader UNIQUE_NAMES =
            LAST_WINS.with(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY);

    /**
     * Parses a record's value.
     *
     * @throws RecordMappingException if the value is not a JSON object, or has a field twice
     */
    public static Document of(SinkRecord record, FieldTypes types, SinkSettings settings)
            throws RecordMappingException {
        byte[] value = record.value();
        if (value == null) {
            return new Document(record, null, types, List.of(), Map.of());
        }
        JsonNode node;
        Map<String, String> repeating = Map.of();
        try {
            try {
                node = parse(UNIQUE_NAMES, value);
            } catch (MismatchedInputException repeatedNameOrTrailingText) {
                node = parse(LAST_WINS, value);
                if (node != null && node.isObject()) {
                    repeating = RepeatedNames.inFields(value, settings.round());
                }
            }
        } catch (JsonProcessingException e) {
            throw new RecordMappingException("the value is not JSON: " + e.getOriginalMessage());
        } catch (IOException | NumberFormatException e) {
            throw new RecordMappingException("the value is not JSON: " + e.getMessage());
        }
        if (node == null || !node.isObject()) {
            throw new RecordMappingException(
                    "the value is not a JSON object but "
                            + (node == null || node.isMissingNode()
                                    ? "empty"
                                    : "of type " + node.getNodeType()));
        }
        List<String> unchanged =
                types.topLevel().isEmpty() ? placeholders(node) : types.unchanged();
        unchanged.forEach(((ObjectNode) node)::remove);
        return new Document(record, node, types, unchanged, repeating);
    }

    private static @Nullable JsonNode parse(ObjectReader reader, byte[] json) throws IOException {
        try (var parser = new SignedZeroParser(StrictUtf8.parser(JSON.getFactory(), json))) {
            return reader.readTree(parser);
        }
    }

    private static List<String> placeholders(JsonNode object) {
        List<String> names = new ArrayList<>();
        for (var member : object.properties()) {
            if (FieldTypes.isPlaceholder(member.getValue().textValue())) {
                names.add(member.getKey());
            }
        }
        return names;
    }

    /** Returns the source's type of a field, or null if it is not declared. */
    public @Nullable FieldType type(String field) {
        return types.topLevel().get(field);
    }

    /** Returns the parts of the primary key as text, so that 1 and "1" name the same row. */
    public List<String> keyTexts(SinkSettings settings) throws RecordMappingException {
        Map<String, JsonNode> members = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        members(settings).forEach(members::putIfAbsent);
        List<String> texts = new ArrayList<>();
        for (String column : settings.keyColumns()) {
            JsonNode part = members.get(column);
            if (part == null) {
                throw new RecordMappingException(
                        "the record lacks the field '" + column + "', which pk.fields names");
            }
            texts.add(part.isTextual() ? part.textValue() : part.toString());
        }
        return texts;
    }

    /**
     * Returns the record's key by column: the fields of a JSON object, or the whole key as text if
     * there is only one key column.
     *
     * @throws RecordMappingException if the key is missing or does not match the columns
     */
    Map<String, JsonNode> key(SinkSettings settings) throws RecordMappingException {
        List<String> columns = settings.keyColumns();
        Map<String, JsonNode> parts = new LinkedHashMap<>();
        if (columns.isEmpty()) {
            return parts;
        }
        String text = keyText();
        Parsed parsed = text.startsWith("{") ? parseText(text) : Parsed.MALFORMED;
        JsonNode object = parsed.value();
        if (object != null && columns.stream().allMatch(object::has)) {
            if (parsed.repeatsName() && !settings.round()) {
                RepeatedNames.requireNone(text, "the record's key");
            }
            columns.forEach(column -> parts.put(column, object.get(column)));
        } else if (columns.size() == 1) {
            parts.put(columns.getFirst(), TextNode.valueOf(text));
        } else {
            throw new RecordMappingException(
                    "the record's key is not a JSON object with " + String.join(", ", columns));
        }
        return parts;
    }

    /**
     * Returns the fields to write: those of the key (in mode record_key) and those of the value.
     */
    public Map<String, JsonNode> members(SinkSettings settings) throws RecordMappingException {
        Map<String, JsonNode> members =
                settings.keyMode() == KeyMode.RECORD_KEY ? key(settings) : new LinkedHashMap<>();
        if (value != null) {
            value.properties()
                    .forEach(member -> members.putIfAbsent(member.getKey(), member.getValue()));
        }
        unchanged.forEach(name -> members.putIfAbsent(name, NullNode.getInstance()));
        return members;
    }

    /**
     * The result of parsing text.
     *
     * @param value the value, or null if the text is malformed
     * @param repeatsName whether {@code value} lacks a value because its name occurs again
     */
    record Parsed(@Nullable JsonNode value, boolean repeatsName) {
        static final Parsed MALFORMED = new Parsed(null, false);
    }

    /** Parses JSON without losing digits. */
    static Parsed parseText(String text) {
        try {
            return new Parsed(UNIQUE_NAMES.readTree(text), false);
        } catch (MismatchedInputException repeatedNameOrTrailingText) {
            JsonNode value = parseOrNull(text);
            return new Parsed(value, value != null);
        } catch (JsonProcessingException | NumberFormatException noJson) {
            return Parsed.MALFORMED;
        }
    }

    /** Parses JSON without losing digits. Returns null if the text is malformed. */
    static @Nullable JsonNode parseOrNull(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException | NumberFormatException noJson) {
            return null;
        }
    }

    private String keyText() throws RecordMappingException {
        byte[] key = record.key();
        if (key == null) {
            throw new RecordMappingException(
                    "pk.mode is record_key, but the record has no key: send a key, or set"
                            + " pk.mode to record_value to take the primary key from the value");
        }
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(key)).toString();
        } catch (CharacterCodingException e) {
            throw new RecordMappingException("the record's key is not UTF-8 text");
        }
    }
}
