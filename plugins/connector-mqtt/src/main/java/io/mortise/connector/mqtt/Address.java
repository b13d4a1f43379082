// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

/**
 * An MQTT topic, split at the first slash into a record topic and a record key. In the record topic
 * {@code mqtt}, the key is the whole MQTT topic.
 *
 * @param topic the record topic
 * @param key the record key, or null if the MQTT topic has only one level
 */
record Address(String topic, @Nullable String key) {
    private static final String WHOLE = "mqtt";

    /** Splits an MQTT topic in the same way as the broker's own MQTT listener. */
    static Address of(String mqttTopic) {
        int slash = mqttTopic.indexOf('/');
        String first = slash < 0 ? mqttTopic : mqttTopic.substring(0, slash);
        if (!first.matches("[a-zA-Z0-9._-]{1,249}")
                || first.equals(".")
                || first.equals("..")
                || first.equals(WHOLE)) {
            return new Address(WHOLE, mqttTopic);
        }
        return new Address(first, slash < 0 ? null : mqttTopic.substring(slash + 1));
    }

    static String mqttTopic(String topic, byte @Nullable [] key) {
        if (key == null) {
            return topic;
        }
        String text = new String(key, UTF_8);
        return topic.equals(WHOLE) ? text : topic + "/" + text;
    }
}
