// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.regex.Pattern;

/** Validates MQTT strings (MQTT 5.0, 1.5.4). Sending an invalid string closes the connection. */
final class MqttStrings {
    static final int MAX_BYTES = 65_535;

    private static final Pattern FORBIDDEN =
            Pattern.compile("[\\p{Cc}\\p{Cs}\\p{IsNoncharacter_Code_Point}]");

    private MqttStrings() {}

    static boolean isText(String text) {
        return text.getBytes(UTF_8).length <= MAX_BYTES && !FORBIDDEN.matcher(text).find();
    }

    static boolean isTopicName(String text) {
        return !text.isEmpty() && !text.contains("#") && !text.contains("+") && isText(text);
    }

    /** Decodes the bytes, or returns null if they are not a valid MQTT string. */
    static @Nullable String decode(byte[] bytes) {
        try {
            String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            return isText(text) ? text : null;
        } catch (CharacterCodingException binary) {
            return null;
        }
    }
}
