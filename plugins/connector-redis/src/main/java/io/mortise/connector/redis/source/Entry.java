// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;

import io.mortise.connector.redis.client.RedisClient;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.List;

/** Converts a stream entry to a record value. */
final class Entry {
    private static final JsonFactory JSON = new JsonFactory();

    private Entry() {}

    /**
     * Returns the record value for an entry. If the only field is named {@code value}, as the sink
     * writes it, this is the field's content. Otherwise it is a JSON object of strings.
     *
     * @param fields alternating field names and values
     * @param headers receives a header for each name or value that is encoded as base64
     */
    static byte[] value(List<?> fields, List<Header> headers) {
        if (fields.size() == 2 && RedisClient.text(fields.getFirst()).equals("value")) {
            return (byte[]) fields.get(1);
        }
        var bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = JSON.createGenerator(bytes)) {
            out.writeStartObject();
            for (int i = 0; i < fields.size(); i += 2) {
                byte[] rawName = (byte[]) fields.get(i);
                byte[] rawValue = (byte[]) fields.get(i + 1);
                String name = decode(rawName);
                if (name == null) {
                    name = Base64.getEncoder().encodeToString(rawName);
                    headers.add(new Header("redis.base64.name", name.getBytes(UTF_8)));
                }
                String value = decode(rawValue);
                if (value == null) {
                    value = Base64.getEncoder().encodeToString(rawValue);
                    headers.add(new Header("redis.base64.value", name.getBytes(UTF_8)));
                }
                out.writeStringField(name, value);
            }
            out.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Returns null if the bytes are not UTF-8. */
    private static @Nullable String decode(byte[] bytes) {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }
}
