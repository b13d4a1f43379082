// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.storage.Converter;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Map;
import java.util.Objects;

/**
 * The default converter. It writes strings and bytes unchanged, and all other data as JSON without
 * a schema. It reads JSON, with its schema if there is an envelope ({@code schema} and {@code
 * payload}). Data that is not JSON is read as a string, or as bytes if it is not valid UTF-8.
 */
final class PlainConverter implements Converter {
    private final ObjectMapper mapper =
            new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    private final JsonConverter plain = new JsonConverter();
    private final JsonConverter described = new JsonConverter();
    private boolean key;

    @Override
    public void configure(Map<String, ?> configs, boolean isKey) {
        key = isKey;
        Object replaceNull =
                Objects.requireNonNullElse(configs.get(Converters.REPLACE_NULL), false);
        plain.configure(
                Map.of(
                        "schemas.enable",
                        false,
                        "decimal.format",
                        "NUMERIC",
                        Converters.REPLACE_NULL,
                        replaceNull),
                isKey);
        described.configure(
                Map.of("schemas.enable", true, Converters.REPLACE_NULL, replaceNull), isKey);
    }

    @Override
    public byte @Nullable [] fromConnectData(
            String topic, @Nullable Schema schema, @Nullable Object value) {
        return switch (value) {
            case null -> null;
            case String text -> text.getBytes(UTF_8);
            case byte[] bytes -> bytes;
            case ByteBuffer buffer -> {
                byte[] bytes = new byte[buffer.remaining()];
                buffer.duplicate().get(bytes);
                yield bytes;
            }
            default -> plain.fromConnectData(topic, schema, value);
        };
    }

    @Override
    public SchemaAndValue toConnectData(String topic, byte @Nullable [] value) {
        if (value == null) {
            return SchemaAndValue.NULL;
        }
        JsonNode json = json(value);
        // A key such as 0815 is an identifier, not a number.
        if (json == null || (key && !json.isContainerNode())) {
            return textOrBytes(value);
        }
        boolean envelope = json.size() == 2 && json.has("schema") && json.has("payload");
        return (envelope ? described : plain).toConnectData(topic, value);
    }

    private static SchemaAndValue textOrBytes(byte[] value) {
        try {
            String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(value)).toString();
            return new SchemaAndValue(Schema.OPTIONAL_STRING_SCHEMA, text);
        } catch (CharacterCodingException binary) {
            return new SchemaAndValue(Schema.OPTIONAL_BYTES_SCHEMA, value);
        }
    }

    private @Nullable JsonNode json(byte[] value) {
        try {
            JsonNode read = mapper.readTree(value);
            return read.isMissingNode() ? null : read;
        } catch (IOException noJson) {
            return null;
        }
    }

    @Override
    public void close() {
        plain.close();
        described.close();
    }
}
