// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * JSON (RFC 8259) as Java values: Map, List, String, Long, Double, Boolean, null. Objects keep the
 * order of their members.
 */
final class ManagementJson {
    /** A parsed token takes about 50 bytes, so a text takes at most a third of the heap. */
    private static final long MAX_TOKENS = Runtime.getRuntime().maxMemory() / 160;

    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxTokenCount(Long.MAX_VALUE)
                                    .build()) // only a parser with a limit counts its tokens
                    .build();

    private ManagementJson() {}

    /** Creates an object from alternating names and values. */
    static Map<String, @Nullable Object> object(@Nullable Object... members) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        for (int i = 0; i < members.length; i += 2) {
            object.put(String.valueOf(members[i]), members[i + 1]);
        }
        return object;
    }

    /**
     * Parses one value.
     *
     * @throws ApiException if the text is not valid JSON
     */
    static @Nullable Object read(byte[] text) {
        try (JsonParser in = FACTORY.createParser(text)) {
            if (in.nextToken() == null) {
                throw ApiException.badRequest("not_json");
            }
            Object value = value(in);
            if (in.nextToken() != null) {
                throw ApiException.badRequest("not_json");
            }
            return value;
        } catch (JsonProcessingException e) {
            throw ApiException.badRequest("not_json: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read JSON from a byte array", e);
        }
    }

    private static @Nullable Object value(JsonParser in) throws IOException {
        if (in.currentTokenCount() > MAX_TOKENS) {
            throw new ApiException(
                    413,
                    "bad_request",
                    "with this heap, JSON has at most "
                            + MAX_TOKENS
                            + " tokens. Split it, or raise -Xmx in MORTISE_JAVA_OPTS");
        }
        return switch (in.currentToken()) {
            case START_OBJECT -> {
                Map<String, @Nullable Object> object = new LinkedHashMap<>();
                while (in.nextToken() != JsonToken.END_OBJECT) {
                    String name = in.currentName();
                    in.nextToken();
                    object.put(name, value(in));
                }
                yield object;
            }
            case START_ARRAY -> {
                List<@Nullable Object> list = new ArrayList<>();
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    list.add(value(in));
                }
                yield list;
            }
            case VALUE_NUMBER_INT -> in.getLongValue();
            case VALUE_NUMBER_FLOAT -> in.getDoubleValue();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_NULL -> null;
            default -> in.getText();
        };
    }

    /** Writes a value in UTF-8. */
    static byte[] write(@Nullable Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(value, bytes);
        return bytes.toByteArray();
    }

    /** Writes a value in UTF-8 to a stream in memory, and closes that. */
    static void write(@Nullable Object value, OutputStream bytes) {
        try (JsonGenerator out = FACTORY.createGenerator(bytes)) {
            write(value, out);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write JSON to an in-memory stream", e);
        }
    }

    private static void write(@Nullable Object value, JsonGenerator out) throws IOException {
        switch (value) {
            case null -> out.writeNull();
            case Map<?, ?> map -> {
                out.writeStartObject();
                for (Map.Entry<?, ?> member : map.entrySet()) {
                    out.writeFieldName(String.valueOf(member.getKey()));
                    write(member.getValue(), out);
                }
                out.writeEndObject();
            }
            case Collection<?> list -> {
                out.writeStartArray();
                for (Object element : list) {
                    write(element, out);
                }
                out.writeEndArray();
            }
            case Integer number -> out.writeNumber(number);
            case Long number -> out.writeNumber(number);
            case Double number -> out.writeNumber(number);
            case Boolean flag -> out.writeBoolean(flag);
            default -> out.writeString(value.toString());
        }
    }
}
