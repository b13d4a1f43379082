// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.Map;
import java.util.stream.Collectors;

/** The encodings of a request's fields. */
enum BodyFormat {
    /** One JSON object whose values are strings. */
    JSON("application/json"),

    /** An HTML form, as RabbitMQ's HTTP backend posts it. */
    FORM("application/x-www-form-urlencoded");

    private static final JsonFactory FACTORY = new JsonFactory();

    private final String contentType;

    BodyFormat(String contentType) {
        this.contentType = contentType;
    }

    String contentType() {
        return contentType;
    }

    byte[] encode(Map<String, String> fields) throws IOException {
        return switch (this) {
            case JSON -> json(fields);
            case FORM -> form(fields);
        };
    }

    private static byte[] json(Map<String, String> fields) throws IOException {
        var body = new ByteArrayOutputStream();
        try (JsonGenerator json = FACTORY.createGenerator(body)) {
            json.writeStartObject();
            for (Map.Entry<String, String> field : fields.entrySet()) {
                json.writeStringField(field.getKey(), field.getValue());
            }
            json.writeEndObject();
        }
        return body.toByteArray();
    }

    private static byte[] form(Map<String, String> fields) {
        return fields.entrySet().stream()
                .map(it -> it.getKey() + "=" + URLEncoder.encode(it.getValue(), UTF_8))
                .collect(Collectors.joining("&"))
                .getBytes(UTF_8);
    }
}
