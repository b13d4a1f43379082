// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;

/**
 * Reads and writes byte fields in the broker's JSON messages. A field is called {@code name} if it
 * is UTF-8 text, and otherwise {@code nameBase64}.
 */
final class MessageJson {
    private static final String BASE64 = "Base64";

    private MessageJson() {}

    static void put(ObjectNode message, String name, byte[] bytes) {
        try {
            message.put(name, UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException binary) {
            message.put(name + BASE64, Base64.getEncoder().encodeToString(bytes));
        }
    }

    static byte @Nullable [] bytes(JsonNode message, String name) {
        if (message.hasNonNull(name)) {
            return message.path(name).asText().getBytes(UTF_8);
        }
        return message.hasNonNull(name + BASE64)
                ? Base64.getDecoder().decode(message.path(name + BASE64).asText())
                : null;
    }

    /**
     * Formats a field for display. Non-printable bytes of a binary field appear as {@code \xNN}.
     */
    static String shown(JsonNode message, String name) {
        if (!message.hasNonNull(name + BASE64)) {
            return message.hasNonNull(name)
                    ? Printable.line(message.path(name).asText())
                    : "(null)";
        }
        var shown = new StringBuilder();
        for (byte b : Base64.getDecoder().decode(message.path(name + BASE64).asText())) {
            if (b >= ' ' && b < 0x7F) {
                shown.append((char) b);
            } else {
                shown.append("\\x%02x".formatted(b));
            }
        }
        return shown.toString();
    }
}
