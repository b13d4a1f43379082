// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.mapping.SharedLevels;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Maps between routing keys (dot-separated words) and record keys (slash-separated levels). */
final class RoutingKeys {
    private static final Pattern PLACEHOLDER =
            Pattern.compile("\\$\\{(address|topic|key|header\\.([^}]+))}");

    private RoutingKeys() {}

    /** Returns true if the pattern contains only supported placeholders. */
    static boolean isPattern(String pattern) {
        return !PLACEHOLDER.matcher(pattern).replaceAll("").contains("${");
    }

    /**
     * Returns the routing key for a record by expanding the pattern.
     *
     * @throws IllegalArgumentException if no valid routing key can be built from the record
     */
    static String of(String pattern, SinkRecord record) {
        String key =
                PLACEHOLDER
                        .matcher(pattern)
                        .replaceAll(it -> Matcher.quoteReplacement(value(it, record)));
        if (!Texts.isShort(key)) {
            throw new IllegalArgumentException("its routing key has more than 255 bytes");
        }
        return key;
    }

    private static String value(MatchResult placeholder, SinkRecord record) {
        byte[] key = record.key();
        return switch (placeholder.group(1)) {
            case "topic" -> record.origin();
            case "key" -> key == null ? "" : words(text(key, "key"), false);
            case "address" -> address(record, key);
            default -> header(record, placeholder.group(2));
        };
    }

    /**
     * Returns the topic and key as a routing key. In topic {@code mqtt}, the key is the whole
     * address.
     */
    private static String address(SinkRecord record, byte @Nullable [] key) {
        String topic = words(record.origin(), true);
        if (key == null) {
            return topic;
        }
        return topic.equals("mqtt")
                ? words(text(key, "key"), true)
                : topic + "." + words(text(key, "key"), false);
    }

    private static String header(SinkRecord record, String name) {
        for (Header header : record.headers()) {
            if (header.name().equals(name)) {
                return text(header.value(), "header " + name);
            }
        }
        throw new IllegalArgumentException("it has no header " + name + " for its routing key");
    }

    private static String text(byte[] bytes, String what) {
        String text = Texts.decode(bytes);
        if (text == null) {
            throw new IllegalArgumentException(
                    "its " + what + " is not UTF-8 and cannot be used in a routing key");
        }
        return text;
    }

    private static String words(String levels, boolean startsAddress) {
        String[] words = levels.split("/", -1);
        for (int i = 0; i < words.length; i++) {
            words[i] = SharedLevels.word(words[i], startsAddress && i == 0);
        }
        return String.join(".", words);
    }

    /** Returns the record key for a routing key, or null if the routing key is empty. */
    static byte @Nullable [] recordKey(String routingKey) {
        if (routingKey.isEmpty()) {
            return null;
        }
        String[] levels = routingKey.split("\\.", -1);
        Arrays.setAll(levels, i -> SharedLevels.level(levels[i], false));
        return String.join("/", levels).getBytes(UTF_8);
    }
}
