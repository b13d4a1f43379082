// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;

/** Helpers for AMQP strings. */
final class Texts {
    private static final int SHORT_STRING_BYTES = 255;

    private Texts() {}

    /**
     * Returns true if the text fits in a short string, as names, routing keys and properties must.
     */
    static boolean isShort(String text) {
        return text.getBytes(UTF_8).length <= SHORT_STRING_BYTES;
    }

    /** Decodes UTF-8, or returns null if the bytes are not valid UTF-8. */
    static @Nullable String decode(byte[] bytes) {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException binary) {
            return null;
        }
    }
}
