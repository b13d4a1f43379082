// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;

/**
 * Represents bytes as a JSON member: {@code name} for UTF-8 text and for null, otherwise {@code
 * nameBase64}.
 */
public final class JsonBytes {
    private static final String BASE64 = "Base64";

    private JsonBytes() {}

    public static void put(Map<String, Object> row, String name, byte @Nullable [] bytes) {
        if (bytes == null) {
            row.put(name, null);
            return;
        }
        try {
            row.put(name, UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException binary) {
            row.put(name + BASE64, Base64.getEncoder().encodeToString(bytes));
        }
    }

    /** Returns the bytes, or null if both members are absent or null. */
    public static byte @Nullable [] get(AdminCall.Body body, String name) {
        String text = body.optional(name);
        String encoded = body.optional(name + BASE64);
        if (text != null && encoded != null) {
            throw AdminCall.invalid("give '%s' or '%s%s', not both".formatted(name, name, BASE64));
        }
        if (encoded == null) {
            return text == null ? null : text.getBytes(UTF_8);
        }
        try {
            return Base64.getDecoder().decode(encoded);
        } catch (IllegalArgumentException wrong) {
            throw AdminCall.invalid("'" + name + BASE64 + "': " + wrong.getMessage());
        }
    }

    /** Truncates the bytes to at most {@code most}, without splitting a UTF-8 character. */
    public static byte @Nullable [] cut(byte @Nullable [] bytes, int most) {
        if (bytes == null || bytes.length <= most) {
            return bytes;
        }
        int end = most;
        while (end > 0 && end > most - 3 && (bytes[end] & 0xC0) == 0x80) {
            end--;
        }
        return Arrays.copyOf(bytes, (bytes[end] & 0xC0) == 0x80 ? most : end);
    }
}
