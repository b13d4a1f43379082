// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.enrich;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;

import io.mortise.mapping.VerbatimJson;
import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A JSON text with placeholders. One outside a string becomes a JSON value, and one inside a string
 * becomes escaped text, so a record cannot change the structure around it.
 */
final class RequestTemplate {
    private static final Pattern PLACEHOLDER =
            Pattern.compile("\\$\\{(key|topic|text|base64|value)(?:(?<=value)\\.([^{}]+))?}");

    private final List<Part> parts = new ArrayList<>();
    private final String end;

    /** A placeholder with the text before it. */
    private record Part(String before, String source, String path, boolean quoted) {}

    /**
     * Parses a template.
     *
     * @throws IllegalArgumentException if it is not JSON or has an unknown placeholder
     */
    RequestTemplate(String template) {
        Matcher placeholder = PLACEHOLDER.matcher(template);
        var probe = new StringBuilder();
        boolean quoted = false;
        int from = 0;
        int at = 0;
        while (at < template.length()) {
            if (!template.startsWith("${", at)) {
                char next = template.charAt(at);
                quoted ^= next == '"';
                at += next == '\\' ? 2 : 1;
            } else if (placeholder.region(at, template.length()).lookingAt()) {
                String before = template.substring(from, at);
                parts.add(
                        new Part(
                                before,
                                placeholder.group(1),
                                Objects.requireNonNullElse(placeholder.group(2), ""),
                                quoted));
                probe.append(before).append(quoted ? "_" + at : "null");
                at = placeholder.end();
                from = at;
            } else {
                throw new IllegalArgumentException(
                        "the placeholder at character "
                                + (at + 1)
                                + " is none of ${value}, ${value.FIELD}, ${text}, ${base64}, ${key}"
                                + " and ${topic}");
            }
        }
        end = template.substring(from);
        Json.read("the template", (probe + end).getBytes(UTF_8));
    }

    /**
     * Returns the request for a record that has a value.
     *
     * @throws IllegalArgumentException if the record lacks what a placeholder needs
     */
    byte[] render(SinkRecord record) {
        byte[] value = Objects.requireNonNull(record.value());
        JsonNode parsed = null;
        var out = new ByteArrayOutputStream();
        for (Part part : parts) {
            JsonNode node =
                    switch (part.source()) {
                        case "key" -> text("the key", record.key());
                        case "topic" -> TextNode.valueOf(record.origin());
                        case "text" -> text("the value", value);
                        case "base64" ->
                                TextNode.valueOf(Base64.getEncoder().encodeToString(value));
                        default -> {
                            parsed = parsed == null ? Json.read("the value", value) : parsed;
                            yield Json.select("the value", parsed, part.path());
                        }
                    };
            out.writeBytes(part.before().getBytes(UTF_8));
            if (part.quoted()) {
                byte[] string = Json.write(VerbatimJson.text(node));
                out.write(string, 1, string.length - 2);
            } else {
                out.writeBytes(Json.write(node));
            }
        }
        out.writeBytes(end.getBytes(UTF_8));
        return out.toByteArray();
    }

    private static JsonNode text(String what, byte @Nullable [] bytes) {
        if (bytes == null) {
            return JsonNodeFactory.instance.nullNode();
        }
        try {
            return TextNode.valueOf(UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(what + " is not valid UTF-8", e);
        }
    }
}
