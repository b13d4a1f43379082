// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.UnsupportedHeaders;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;

import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Maps between MQTT message properties and record headers. See docs/mapping.md. */
final class PropertyMapping {
    private static final String ESCAPE = "user.";

    /** Reserved record header names. A User Property with such a name is escaped. */
    private static final Pattern RESERVED_NAMES =
            Pattern.compile("(user\\.)*(content-type|reply-to|correlation-id|m\\..*)");

    private PropertyMapping() {}

    /** Converts properties to headers. The caller owns the returned list. */
    static List<Header> headers(@Nullable MqttProperties properties) {
        List<Header> headers = new ArrayList<>();
        if (properties == null) {
            return headers;
        }
        add(headers, HeaderNames.CONTENT_TYPE, properties.getContentType());
        add(headers, HeaderNames.REPLY_TO, properties.getResponseTopic());
        if (properties.getCorrelationData() != null) {
            headers.add(new Header(HeaderNames.CORRELATION_ID, properties.getCorrelationData()));
        }
        for (UserProperty property : properties.getUserProperties()) {
            String name = property.getKey();
            add(
                    headers,
                    RESERVED_NAMES.matcher(name).matches() ? ESCAPE + name : name,
                    property.getValue());
        }
        return headers;
    }

    private static void add(List<Header> headers, String name, @Nullable String value) {
        if (value != null) {
            headers.add(new Header(name, value.getBytes(UTF_8)));
        }
    }

    /**
     * Converts headers to properties.
     *
     * @throws IllegalArgumentException if the record must be rejected because of a header
     */
    static MqttProperties properties(List<Header> headers, UnsupportedHeaders unsupported) {
        var properties = new MqttProperties();
        List<UserProperty> user = new ArrayList<>();
        for (Header header : headers) {
            String name = header.name();
            String text = MqttStrings.decode(header.value());
            if (name.equals(HeaderNames.CORRELATION_ID)
                    && properties.getCorrelationData() == null
                    && header.value().length <= MqttStrings.MAX_BYTES) {
                properties.setCorrelationData(header.value());
            } else if (text == null || !MqttStrings.isText(name)) {
                unsupported.handle(name, "is not valid MQTT text");
            } else if (!setText(properties, name, text)) {
                boolean escaped = name.startsWith(ESCAPE) && RESERVED_NAMES.matcher(name).matches();
                user.add(new UserProperty(escaped ? name.substring(ESCAPE.length()) : name, text));
            }
        }
        properties.setUserProperties(user);
        return properties;
    }

    private static boolean setText(MqttProperties properties, String name, String text) {
        if (name.equals(HeaderNames.CONTENT_TYPE) && properties.getContentType() == null) {
            properties.setContentType(text);
            return true;
        }
        if (name.equals(HeaderNames.REPLY_TO)
                && properties.getResponseTopic() == null
                && MqttStrings.isTopicName(text)) {
            properties.setResponseTopic(text);
            return true;
        }
        return false;
    }
}
