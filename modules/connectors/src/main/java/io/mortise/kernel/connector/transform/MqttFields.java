// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.kernel.connector.settings.ConversionSettings;
import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** The transform that copies topic levels, flags and properties of an MQTT message into fields. */
public final class MqttFields implements Transform {
    /** The name of the transform. */
    public static final String TYPE = "InsertMqttFields";

    /**
     * The header in which the reader passes the topic and the flags, as a JSON object. Dead letters
     * keep it, and sinks never see it.
     */
    public static final String HEADER = "__mortise.mqtt";

    private static final String LEVEL = "level.";
    private static final String PROPERTY = "property.";
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** Matches the names of user properties that are stored with the prefix {@code user.}. */
    private static final Pattern ESCAPED =
            Pattern.compile("(user\\.)*(content-type|reply-to|correlation-id|m\\..*)");

    private final Map<String, Source> fields = new LinkedHashMap<>();

    private interface Source {
        JsonNode read(JsonNode message, List<Header> headers);
    }

    MqttFields(Settings settings) {
        Pairs.of("fields", settings.list("fields"))
                .forEach((field, source) -> fields.put(field, source(source)));
    }

    /** Returns true if the settings of a connector use this transform. */
    public static boolean isUsedBy(Settings broker) {
        return broker.list(ConversionSettings.TRANSFORMS).stream()
                .map(name -> broker.text(ConversionSettings.TRANSFORMS + "." + name + ".type"))
                .anyMatch(type -> type.strip().endsWith(TYPE));
    }

    /**
     * Creates the {@link #HEADER} of a record.
     *
     * @param reserved headers that include the broker's own, or null if those are lost
     */
    public static Header describe(String mqttTopic, @Nullable List<Header> reserved) {
        ObjectNode message = NODES.objectNode().put("topic", mqttTopic);
        if (reserved != null) {
            message.put("retain", false).put("qos", 1).putNull("expiry.ms");
            for (Header header : reserved) {
                ByteBuffer value = ByteBuffer.wrap(header.value());
                switch (header.name()) {
                    case HeaderNames.RETAINED -> message.put("retain", true);
                    case HeaderNames.QOS -> message.put("qos", value.get());
                    case HeaderNames.EXPIRY ->
                            message.put(
                                    "expiry.ms",
                                    value.remaining() == Long.BYTES
                                            ? value.getLong()
                                            : TimeUnit.SECONDS.toMillis(
                                                    Integer.toUnsignedLong(value.getInt())));
                    default -> {}
                }
            }
        }
        return new Header(HEADER, ExactJson.write(message));
    }

    private static Source source(String name) {
        if (name.matches("level\\.[1-9][0-9]{0,2}")) {
            int level = Integer.parseInt(name.substring(LEVEL.length()));
            return (message, _) -> {
                String[] levels = member(message, "topic").asText().split("/", -1);
                return level > levels.length ? NODES.nullNode() : NODES.textNode(levels[level - 1]);
            };
        }
        if (name.startsWith(PROPERTY)) {
            String property = name.substring(PROPERTY.length());
            return header(
                    ESCAPED.matcher(property).matches() ? "user." + property : property, false);
        }
        return switch (name) {
            case "topic", "retain", "qos", "expiry.ms" -> (message, _) -> member(message, name);
            case "content.type" -> header(HeaderNames.CONTENT_TYPE, false);
            case "response.topic" -> header(HeaderNames.REPLY_TO, false);
            case "correlation.data" -> header(HeaderNames.CORRELATION_ID, true);
            default ->
                    throw new IllegalArgumentException(
                            "unknown source '"
                                    + name
                                    + "' in fields; use topic, level.N (from 1), retain, qos,"
                                    + " expiry.ms, content.type, response.topic, correlation.data"
                                    + " or property.NAME");
        };
    }

    private static JsonNode member(JsonNode message, String name) {
        if (!message.has(name)) {
            throw new IllegalArgumentException(
                    "'"
                            + name
                            + "' is unknown, because the record was rejected before "
                            + TYPE
                            + " was configured");
        }
        return message.get(name);
    }

    private static Source header(String name, boolean binary) {
        return (_, headers) -> {
            ArrayNode values = NODES.arrayNode();
            for (Header header : headers) {
                if (header.name().equals(name) && NullHeaders.valueOf(header) != null) {
                    values.add(
                            binary
                                    ? Base64.getEncoder().encodeToString(header.value())
                                    : text(header));
                }
            }
            return switch (values.size()) {
                case 0 -> NODES.nullNode();
                case 1 -> values.get(0);
                default -> values;
            };
        };
    }

    private static String text(Header header) {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(header.value())).toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("header '" + header.name() + "' is not UTF-8", e);
        }
    }

    @Override
    public boolean apply(TransformedRecord record) {
        ObjectNode value = record.object(Side.VALUE);
        if (value == null) {
            return true;
        }
        JsonNode message =
                record.headers().stream()
                        .filter(it -> it.name().equals(HEADER))
                        .findFirst()
                        .map(it -> ExactJson.read(it.value()))
                        .orElseGet(NODES::objectNode);
        fields.forEach(
                (field, source) -> {
                    JsonNode inserted = source.read(message, record.headers());
                    JsonNode replaced = value.replace(field, inserted);
                    if (replaced != null && !replaced.equals(inserted)) {
                        throw new IllegalArgumentException(
                                "the value already has a different field '"
                                        + field
                                        + "'; choose another name, or remove it with ReplaceField");
                    }
                });
        record.set(Side.VALUE, value);
        return true;
    }
}
